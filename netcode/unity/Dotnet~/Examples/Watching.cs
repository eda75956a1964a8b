// Replays, as the manual shows them.

#nullable enable
using System.Threading.Tasks;
using Overtime;

public static class Watching
{
    public static async Task<Match> WatchAsync(Server server, string matchId)
    {
        ReplayLink link = await server.GetReplayLinkAsync(matchId); // throws a ServerException if there is none
        return new Match(server.Replay(link.Url)); // in Unity: gameObject.Connect(server.Replay(link.Url))
    }

    public static void ShowAgain(Replay replay, ReplayViewpoint from)
    {
        replay.Viewpoint = from.Id; // one of replay.Viewpoints
        replay.Seek(replay.Position - 5);
        replay.Speed = 0.25;
        replay.Paused = false;
    }
}
