// The manual's routes for presence.
import { node, server } from 'overtime/server';

export default server({
  async handler(request) {
    const { pathname, searchParams } = new URL(request.url);
    if (pathname === '/online') return Response.json(await node.online({ after: searchParams.get('after') ?? '' }));
    if (pathname === '/presence') return Response.json(await node.presence(searchParams.getAll('id')));
  },
});
