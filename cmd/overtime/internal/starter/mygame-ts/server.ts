import { server } from 'overtime/server';

export default server({ bots: 3, durable: true }); // the defaults of --bots and --durable
