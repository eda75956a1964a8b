import { serve, server } from 'overtime/server';
import { fence } from './vault.ts';

export default server({ services: [serve(fence, async ({ card }) => ({ gold: card }))] });
