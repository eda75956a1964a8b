import { server } from 'overtime/server';

export default server({ bots: 3 }); // the default of --bots
