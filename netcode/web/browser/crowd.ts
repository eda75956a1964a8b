// The page on a laptop, in the middle of a crowd: npm run crowd, with the address of a server as URL;
// make thousand starts one.
import { frames } from './frames.js';

await frames(process.env['URL'] ?? 'http://127.0.0.1:8080', { width: 1440, height: 900 });
