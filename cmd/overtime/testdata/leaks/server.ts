// The manual's routes for presence, and two that ask for private rooms, which no viewer calls.
import { node, server } from 'overtime/server';

export default server({
  async handler(request) {
    const { pathname, searchParams } = new URL(request.url);
    if (pathname === '/online') return Response.json(await node.online({ after: searchParams.get('after') ?? '' }));
    if (pathname === '/presence') return Response.json(await node.presence(searchParams.getAll('id')));
    const options = { privateRooms: true };
    if (pathname === '/private/online') return Response.json(await node.online(options));
    if (pathname === '/private/presence') return Response.json(await node.presence(searchParams.getAll('id'), options));
  },
});
