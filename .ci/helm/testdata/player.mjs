// Plays at the server whose URL is the argument, and prints a line for each state frame: its seat, then its tick.
import { connect, Server } from '../../../netcode/web/dist/overtime.js';

const client = connect({ ...(await new Server(process.argv[2]).quickplay()), rules: false });
client.on('frame', () => console.log(`${client.welcome.match}/${client.player} ${client.tick}`));
client.on('status', (status) => console.log(`status ${JSON.stringify(status)}`));
