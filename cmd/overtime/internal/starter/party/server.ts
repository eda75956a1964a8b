import { server } from 'overtime/server';

export default server({ durable: true }); // with --data, rooms survive a restart
