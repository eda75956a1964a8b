// The lobby of the manual: rooms, queues and parties.

#nullable enable
using System;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Overtime;

public sealed class Lobby : IDisposable
{
    private readonly Server server;
    private readonly Action<string> show;
    private CancellationTokenSource? wait;
    private Task<Place>? request;

    public Lobby(Server server, Action<string> show) => (this.server, this.show) = (server, show);

    public Place? Place { get; private set; } // where the player is, or was last
    public Match? Match { get; private set; }

    public void Cancel() => wait?.Cancel();

    public void Dispose()
    {
        Cancel();
        Match?.Dispose();
    }

    // Call this in every frame, also while the player waits in a queue.
    public void Poll()
    {
        Match?.Poll();
        if (request is not { IsCompleted: true } done) return;
        request = null;
        try
        {
            Play(done.GetAwaiter().GetResult());
        }
        catch (ServerException e)
        {
            show(e.Message);
        }
        catch (OperationCanceledException)
        {
            show("Cancelled.");
        }
    }

    // Asks the server for a place. Poll then plays there, so that only one thread uses the match.
    private void Find(Func<CancellationToken, Task<Place>> ask)
    {
        if (request != null) return; // one request at a time
        wait = new CancellationTokenSource();
        request = ask(wait.Token);
    }

    private void ShowWait(QueueStatus status) => show(status.Summary);

    private void Play(Place place)
    {
        if (Match != null && Match.Status.Phase != Phase.Ended)
        {
            if (place.MatchId == Place?.MatchId) return;
            Match.Leave(); // frees the seat in the previous match
        }
        Place = place;
        Match = new Match(place);
        Match.StatusChanged += status => show(status.ToString());
        Match.RosterChanged += members => show("Players: " + string.Join(", ", members.Select(m => m.Name)));
        if (place.Code != "") show($"Room code: {place.Code}");
    }

    public void CreateRoom() =>
        Find(cancel => server.CreateRoomAsync(new RoomOptions { Seats = 4, OnStatus = ShowWait }, cancel));

    public void JoinRoom(string code) => Find(cancel => server.JoinCodeAsync(code, ShowWait, cancel));

    public bool IsHost()
    {
        Member? host = Match?.Roster.FirstOrDefault(m => m.IsOnline && !m.IsBot && !m.IsSpectator);
        return host != null && host.Number == Match?.Player;
    }

    public void CreateRoomOn(string map)
    {
        string json = JsonValue.FromMembers(("map", JsonValue.From(map))).ToString(); // such as {"map":"dust"}
        Find(cancel => server.CreateRoomAsync(new RoomOptions { Settings = json, OnStatus = ShowWait }, cancel));
    }

    public void CreatePublicRoom() =>
        Find(cancel => server.CreateRoomAsync(new RoomOptions { IsPublic = true, OnStatus = ShowWait }, cancel));

    public async Task ListRoomsAsync()
    {
        try
        {
            RoomPage page = await server.ListRoomsAsync();
            foreach (Room room in page.Rooms) show($"{room.Code}: {room.Host}, {room.Players} of {room.Seats}");
        }
        catch (ServerException e)
        {
            show(e.Message);
        }
    }

    public void WatchRoom(string code) => Find(_ => server.WatchCodeAsync(code));

    public void Queue() =>
        Find(cancel => server.QueueAsync("casual", new QueueOptions { OnStatus = ShowWait }, cancel));

    private TaskCompletionSource<bool>? answer;

    // Your buttons "Accept" and "Decline" call this.
    public void Answer(bool accepts) => answer?.TrySetResult(accepts);

    public void QueueRanked() =>
        Find(cancel => server.QueueAsync("ranked", new QueueOptions { OnStatus = ShowWait, Accept = Ask }, cancel));

    private Task<bool> Ask(ReadyCheck check, CancellationToken over)
    {
        answer = new TaskCompletionSource<bool>();
        show($"Match found. Accept within {check.Left.TotalSeconds:0} s."); // open your prompt
        over.Register(() => show("The ready check is over.")); // close it
        return answer.Task;
    }

    private readonly string[] maps = { "dust", "mill" };

    public void QueueAsHealer() => Find(async cancel =>
    {
        var options = new QueueOptions
        {
            Roles = { "healer", "tank" },
            Choices = { ["map"] = maps },
            OnStatus = ShowWait,
        };
        Place place = await server.QueueAsync("raid", options, cancel);
        show($"You play {place.Role} on {place.Choices["map"]}.");
        return place;
    });

    public void QueueAsParty()
    {
        var options = new QueueOptions { Party = Place?.Code ?? "", OnStatus = ShowWait };
        if (options.Party != "") Find(cancel => server.QueueAsync("doubles", options, cancel));
        else show("Create or join a room first.");
    }
}
