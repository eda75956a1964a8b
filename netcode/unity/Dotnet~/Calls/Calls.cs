// Tests the calls of Server on a new conformance/testdata/playernode. Arguments: its address and its file id-token.

using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Net.Http;
using System.Reflection;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using Overtime;

string url = args[0], idToken = File.ReadAllText(args[1]);
var matches = new List<Match>();
int failures = 0;

void Check(bool ok, string what)
{
    if (!ok) failures++;
    Console.WriteLine($"{(ok ? "ok  " : "FAIL")}  {what}");
}

static Task<Exception?> Failure(Task call) => call.ContinueWith(
    t => t.IsCanceled ? new OperationCanceledException() : t.Exception?.InnerException, TaskScheduler.Default);

async Task Refused(Task call, int status, string type)
{
    var e = await Failure(call) as ServerException;
    Check(e?.Status == status && e.Type == type && !e.IsTransient, $"{status} {type}: {e?.Message}");
}

// Polls all matches until a condition holds.
async Task Until(Func<Task<bool>> done, string what)
{
    for (long end = Environment.TickCount64 + 30_000; !await done(); await Task.Delay(50))
    {
        if (Environment.TickCount64 > end) throw new TimeoutException(what);
        foreach (Match match in matches) match.Poll();
    }
    Check(true, what);
}

Task Soon(Func<bool> done, string what) => Until(() => Task.FromResult(done()), what);

async Task<Match> Play(Place place)
{
    var match = new Match(place);
    matches.Add(match);
    await Soon(() => match.Status.Phase == Phase.Playing, "the place is good for playing");
    return match;
}

var ann = new Server(url) { PlayerName = "Ann \"é\"" };
var bo = new Server(url) { PlayerName = "Bo" };

async Task Guests()
{
    Features features = await ann.GetFeaturesAsync();
    Check(features is { Guests: true, Rooms: true, Progress: true } && features.Queues.Contains("duel") &&
        features.Providers.Single() == "test", "features");
    Check((await ann.GetBoardAsync("names")).Entries.Count == 0 && ann.GuestToken == "", "reading creates no guest");
    Profile[] both = await Task.WhenAll(ann.GetProfileAsync(), ann.GetProfileAsync());
    Check(both[0].PlayerId == both[1].PlayerId && both[0].Name == ann.PlayerName, "concurrent calls share a guest");
    string saved = bo.GuestToken = "expired";
    bo.TokensChanged += () => saved = bo.GuestToken;
    Check((await bo.GetProfileAsync()).Name == "Bo" && saved != "expired", "an expired guest is replaced");
}

async Task Restart()
{
    Place place = await new Server(url).CreateRoomAsync();
    Place stored = (await Play(place)).Place;
    Match other = await Play(place);
    uint tick = other.Tick;
    await Soon(() => other.Tick > tick + 15, "another device takes the seat");
    Match restarted = await Play(new Place(stored.Url, stored.Token, stored.Resume));
    await Soon(() => other.Status.Code == 4005, "a restarted client takes it back");
    restarted.Leave();
}

async Task OwnRoutes()
{
    var cy = new Server(url) { GuestToken = "expired" };
    string got = (await cy.FetchAsync("own/who", JsonValue.FromMembers(("n", JsonValue.From(0))))).ToString();
    string id = (await cy.GetProfileAsync()).PlayerId, token = cy.GuestToken;
    Check(got == $"[\"{id}\",\"POST\",{{\"n\":0}}]", $"a route knows who calls: {got}");
    Check((await cy.FetchAsync("/own/who")).ToString() == $"[\"{id}\",\"GET\",null]", "a route is read");
    Check((await cy.FetchAsync("own/empty")).IsNull, "a route answers with nothing");
    await Refused(cy.FetchAsync("own/refuse"), 403, "refused");
    Check(await Failure(cy.FetchAsync("own/plain")) is ServerException { Status: 401, Message: "wrong password" } &&
        cy.GuestToken == token, "a route's own status 401 keeps the guest");
}

async Task<string> Rooms()
{
    const string Settings = "{\"map\":\"dunes\",\"laps\":[3,0.5,true,null]}";
    await Refused(ann.CreateRoomAsync(new RoomOptions { Settings = "{\"map\":\"lava\"}" }), 400, "invalid");
    await Refused(bo.JoinCodeAsync("222222"), 404, "not-found");
    Place place = await ann.CreateRoomAsync(new RoomOptions { IsPublic = true, Seats = 3, Settings = Settings });
    await Play(place);
    await Until(async () => (await bo.ListRoomsAsync("names")).Rooms.Count == 1, "a public room is listed");
    Room room = (await bo.ListRoomsAsync()).Rooms[0];
    Check(room is { Game: "names", Players: 1, Seats: 3, Settings: Settings } && room.Code == place.Code &&
        room.Host == ann.PlayerName, $"with its code, host and settings {room.Settings}");
    bo.PlayerName = "Bob";
    Match match = await Play(await bo.JoinCodeAsync($" {place.Code.ToLowerInvariant()} "));
    Check(match.Welcome!.MatchId == place.MatchId, "a code leads to the room");
    Check((await bo.GetProfileAsync()).Name == "Bob", "a place renews the guest's token");
    OwnMatch own = (await bo.ListMatchesAsync()).Single();
    Check(own.MatchId == place.MatchId && own.Code == place.Code && own.Seats == 3, "the player's matches");
    var fan = new Server(url);
    Check((await fan.WatchAsync(place.MatchId)).MatchId == place.MatchId, "a match is watched by its id");
    Check((await Play(await fan.WatchCodeAsync(place.Code))).Welcome!.IsSpectator, "and by its code");
    return place.Code;
}

// Waits in a queue until the status says something, and cancels.
async Task Cancel(Server player, string party, string text)
{
    using var cancel = new CancellationTokenSource();
    QueueStatus? status = null;
    Task<Place> wait = player.QueueAsync("duel", new() { Party = party, OnStatus = s => status = s }, cancel.Token);
    await Soon(() => status?.Text == text && status.IsGathering == (party != ""), "status: " + text);
    cancel.Cancel();
    Check(await Failure(wait) is OperationCanceledException, "cancelling ends the wait");
}

async Task<RatingChange> Rating(Server player, Place place)
{
    Task<RatingChange> change = player.GetRatingAsync(place.MatchId);
    await Soon(() => change.IsCompleted, "the rating is decided");
    return await change;
}

async Task Ranked()
{
    Server cy = new(url) { PlayerName = "Cy" }, dee = new(url) { PlayerName = "Dee" };
    await Refused(cy.QueueAsync("raid"), 400, "invalid");
    string[] maps = { "mill" };
    var prompts = new List<CancellationToken>();
    QueueStatus? status = null;
    Task<Place> wait = cy.QueueAsync("raid", new()
    {
        Roles = { "healer" }, Choices = { ["map"] = maps }, OnStatus = s => status = s,
        Accept = (check, over) =>
        {
            prompts.Add(over);
            return Task.FromResult(check is { Players: 2, HasAccepted: false } && check.Left > TimeSpan.Zero);
        },
    });
    await Soon(() => status is { Reason: not "", ReadyCheck: null }, "the status has a reason");
    var answer = new TaskCompletionSource<bool>();
    Task declined = new Server(url).QueueAsync("raid", new() { Accept = (_, _) => answer.Task });
    await Soon(() => status?.ReadyCheck is { Accepted: 1, HasAccepted: true }, "a player accepts");
    answer.SetResult(false);
    Check(await Failure(declined) is ServerException { Reason: "declined" }, "the other declines");
    await Soon(() => prompts[0].IsCancellationRequested, "which ends the prompt");
    Place other = await dee.QueueAsync("raid", new() { Accept = (_, _) => Task.FromResult(true) }), place = await wait;
    Check(prompts.Count == 2 && place.Role == "healer" && other.Role == "tank" && other.Choices["map"] == "mill",
        "the next check leads to a match with roles and choices");
    uint loser = (await Play(place)).Welcome!.Player;
    Match winner = await Play(other);
    await cy.ReportAsync(place.MatchId, winner.Welcome!.Player, "cheating", "<b>\"é\"\n\u001b");
    await new Server(url).ReportAsync(place.MatchId, loser, "chat", token: other.Token);
    await Refused(cy.ReportAsync(place.MatchId, loser, "chat"), 400, "invalid");
    await Refused(cy.ReportAsync(place.MatchId, 99, "chat"), 404, "no-such-player");
    await Refused(ann.ReportAsync(place.MatchId, loser, "chat"), 403, "forbidden");
    winner.Command("finish");
    RatingChange change = await Rating(cy, place);
    Check(change is { IsRated: true, Queue: "raid", Before: 1000, After: < 1000 }, "the loser's rating falls");
    Check((await cy.GetBoardAsync("rating:raid")).Me != null, "a queue has a board of ratings");
    Check((await cy.GetProfileAsync()).Ratings["raid"] < 1000, "the profile has ratings");
}

async Task Queues(string code)
{
    await Refused(ann.QueueAsync("nowhere"), 404, "no-such-queue");
    await Refused(ann.QueueAsync("members"), 403, "account-required");
    // Each second call would find the first player if cancelling had not removed them.
    await Cancel(ann, "", "waiting for 1 more player");
    await Cancel(bo, "", "waiting for 1 more player");
    await Cancel(ann, code, "waiting for Bob to get ready");
    await Cancel(bo, code, $"waiting for {ann.PlayerName} to get ready");
    var party = new QueueOptions { Party = code };
    Task<Place[]> wait = Task.WhenAll(ann.QueueAsync("duel", party), bo.QueueAsync("duel", party));
    await Soon(() => wait.IsCompleted, "a party gets places");
    Place[] places = await wait;
    Check(places[0].MatchId == places[1].MatchId && places[0].Code == "", "in one match");
    await Play(places[0]);
    (await Play(places[1])).Command("finish");
    RatingChange change = await Rating(bo, places[1]);
    Check(!change.IsRated && change.Reason != "" && change.Text != "", $"a party alone is not rated: {change.Text}");
    await Refused(ann.QueueAsync("duel", new() { Latency = { ["eu"] = TimeSpan.FromHours(1) } }), 400, "invalid");
}

async Task Progress()
{
    await Until(async () => (await bo.ListResultsAsync()).Count == 1, "the result is listed");
    OwnResult own = (await bo.ListResultsAsync())[0];
    Check(own is { Game: "names", Outcome: "finished", Player: > 0, Result: { IsNull: true } } &&
        (DateTimeOffset.Now - own.Ended).Duration().TotalMinutes < 1, "with its game, outcome and time");
    await Until(async () => (await bo.GetBoardAsync("names", limit: 1)).Next != "", "the result reaches the board");
    Board first = await bo.GetBoardAsync("names", limit: 1), second = await bo.GetBoardAsync("names", first.Next);
    Check(first.Entries.Single() is { Rank: 1, Points: 8, Rounds: 1 } && first.Me is { Rank: 2, Name: "Bob" } &&
        second.Entries.Single().PlayerId == first.Me.PlayerId && second.Next == "", "a board has pages");
    Check((await bo.GetBoardAroundAsync("names", 1)).Entries.Single().Rank == 2, "a page is around the player");
    await Until(async () => (await bo.GetProfileAsync()).Saves.Count == 1, "the save is stored");
    Profile p = await bo.GetProfileAsync();
    Check(!p.IsAccount && p.Scores["names"] == 3 &&
        Encoding.UTF8.GetString(p.Saves["names"]) == "Bob", "the profile has scores and saves");
}

async Task SignIn()
{
    await Refused(bo.SignInAsync("other", idToken), 404, "no-such-provider");
    await Refused(bo.SignInAsync("test", "forged"), 403, "sign-in-failed");
    await Refused(bo.SignInAsync("test", idToken, "another nonce"), 403, "sign-in-failed");
    bo.PlayerName = "";
    Account account = await bo.SignInAsync("test", idToken, keepProgress: false);
    Check(account is { Name: "Ada", KeptProgress: false } && (await bo.GetProfileAsync()).IsAccount, "signing in");
    bo.SignOut();
    Profile guest = await bo.GetProfileAsync();
    Check(guest.Name == "Bob", "signing out returns to the guest");
    Check((await bo.SignInAsync("test", idToken)).KeptProgress && bo.GuestToken == "", "an account keeps progress");
    bo.PlayerName = "Countess";
    await bo.EnterAsync();
    var later = new Server(url) { AccountToken = bo.AccountToken };
    Profile p = await later.GetProfileAsync();
    Check(p.PlayerId == guest.PlayerId && p.Name == "Countess" && p.Scores["names"] == 3,
        "a place renews the account's token");
    await later.DeleteProfileAsync();
    Check(later.AccountToken == "" && (await bo.GetProfileAsync()).Scores.Count == 0, "deleting the profile");
    bo.AccountToken = "expired";
    await Refused(bo.EnterAsync(), 401, "unauthorized");
    Check(bo.AccountToken == "" && bo.GuestToken == "", "an expired account is signed out");
}

// A Godot web export at another origin sees no response unless it may read one of its headers.
async Task EmptyResponsesHaveASafelistedHeader()
{
    var guest = new Server(url);
    await guest.EnterAsync();
    using var http = new HttpClient();
    http.DefaultRequestHeaders.Authorization = new("Bearer", guest.GuestToken);
    using HttpResponseMessage response = await http.DeleteAsync(new Uri(url + "/v1/me"));
    Check((int)response.StatusCode == 204 && response.Headers.CacheControl is { NoStore: true },
        "status 204 comes with Cache-Control");
}

async Task GeneratedCalls()
{
    Match match = await Play(await ann.EnterAsync(Echo.GameName));
    var calls = new Echo.Calls(match);
    var heard = new List<string>();
    calls.NodeReceived += node => heard.Add(node.Class);
    calls.ResultReceived += result => heard.Add(result.Winner == match.Player ? "won" : "lost");
    var sent = new Echo.Everything
    {
        Text = "\"é\"\n", On = true, Big = long.MinValue + 1, Ratio = 0.1, When = 1L << 41,
        Node = { Class = "a" }, Maybe = 0,
        Serial = { 7, 90000000000000001, ulong.MaxValue - 1 },
        Grid = { new() { 1, 2 } }, ByName = { ["b"] = new() { Class = "c" } }, Free = JsonValue.Parse("[true]"),
    };
    Task<Echo.Everything> echo = calls.EchoAsync(sent);
    Task<long> sum = calls.SumAsync(new() { 2, 3 });
    Task<int> slow = calls.TwiceAsync(21);
    Task refused = calls.RefuseAsync();
    await Soon(() => refused.IsCompleted, "commands are answered");
    long echoed = Echo.State.Latest(match).Echoed;
    Check(match.ServerTime - echoed is > -200 and < 5000, $"a time in the state: {echoed} at {match.ServerTime}");
    Task notFinite = calls.EchoAsync(new() { Ratio = double.NaN });
    await Soon(() => notFinite.IsFaulted, "NaN is refused");
    Task dropped = calls.PanicAsync();
    await Soon(() => dropped.IsCompleted, "a command without an answer times out");
    Check((await echo).ToJson().ToString() == sent.ToJson().ToString() && await sum == 5 && (await echo).Next == null,
        $"generated types make the round trip: {(await echo).ToJson()}");
    Check(await Failure(refused) is CommandException { Failure: CommandFailure.Refused, Message: "not now" } &&
        await Failure(dropped) is CommandException { Failure: CommandFailure.Dropped }, "commands fail with reasons");
    await Soon(() => slow.IsCompleted, "a service answers");
    Check(slow.IsCompletedSuccessfully && await slow == 42, "a call waits for a slow service");
    Task won = calls.WinAsync();
    await Soon(() => won.IsCompletedSuccessfully && string.Join(" ", heard) == "a won", "messages and the result");
    Task<long> early = calls.SumAsync(new() { 1 });
    await Soon(() => early.IsCompleted, "the next round starts");
    Check(early.IsCompletedSuccessfully, "a call between rounds is answered in the next one");
    Task late = calls.RefuseAsync();
    match.Dispose();
    await Soon(() => late.IsCompleted, "the end of the client ends a command");
    Check(await Failure(late) is CommandException { Failure: CommandFailure.Ended }, "and says so");
    await Replays(match.Welcome!, echoed);
}

async Task Replays(Welcome seat, long echoed)
{
    await Refused(new Server(url).GetReplayLinkAsync(seat.MatchId), 403, "forbidden");
    await Refused(ann.GetReplayLinkAsync(seat.MatchId, "wrong"), 401, "unauthorized");
    ReplayLink link = await ann.GetReplayLinkAsync(seat.MatchId);
    var fan = new Server(url);
    Match match = new(fan.Replay(link.Url, position: 0)), forged = new(fan.Replay(link.Token[..^4]));
    matches.AddRange(new[] { match, forged });
    var (replay, heard) = (match.Replay!, "");
    new Echo.Calls(match).NodeReceived += node => (heard, replay.Paused) = (node.Class, true);
    replay.Speed = 16;
    await Soon(() => heard == "a", "a replay has the messages");
    Check(Echo.State.Latest(match).Echoed == echoed && Math.Abs(match.ServerTime - echoed) < 100, "state and time");
    Check(match.Player == seat.Player && match.Roster.Single().Name == seat.Name && fan.GuestToken == "" &&
        link.Expires > DateTimeOffset.Now, "it shows the player's view to anybody with the link");
    await Soon(() => replay.End > replay.Position + 9, "the replay is long enough to seek in");
    uint before = match.Tick;
    replay.Seek(replay.Position + 3);
    await Soon(() => !replay.IsLoading && match.Tick > before, "a paused replay seeks");
    await Soon(() => forged.Status.Phase == Phase.Ended, "an invalid link ends the client");
    Check(forged.Status.Text.Contains("link"), forged.Status.Text);
}

async Task Switches(string game)
{
    var cy = new Server(url);
    Match match = await Play(await cy.EnterAsync(game, "a"));
    Check(match.Place.StableId != "" && match.Place.StableId == (await cy.GetProfileAsync()).StableId, "stable id");
    await Refused(cy.EnterAsync(game, "vault"), 403, "refused");
    await Refused(cy.EnterWithAsync(new() { Game = game, MatchName = "nowhere", Existing = true }), 404, "not-found");
    Task<Place>[] calls = "bcad".Select(name => cy.EnterAsync(game, name.ToString())).ToArray();
    await calls[^1];
    Check(calls.All(call => call.IsCompleted), "places come in the order of the calls");
    foreach (Task<Place> call in calls)
    {
        matches.Add(match = new Match(await call, new MatchOptions { Replaces = match }));
        for (int i = 0; i < 3; i++, await Task.Delay(3)) match.Poll(); // its hello leaves
    }
    string last = (await calls[^1]).MatchId;
    await Until(async () => match.Status.Phase == Phase.Playing &&
        (await cy.ListMatchesAsync()).Select(m => m.MatchId).SequenceEqual(new[] { last }),
        $"in a {game}, the last switch wins and no other seat stays");
}

async Task Options()
{
    Server Bringing(string options) => new(url) { PlayerOptions = options };
    Server host = Bringing("{\"color\":1,\"password\":\"owl\"}"), cy = Bringing("{\"hat\":1}");
    Place room = await host.CreateRoomAsync(
        new() { Game = "club", IsPublic = true, Settings = "{\"mode\":\"a & b\",\"password\":\"owl\"}" });
    await Play(room);
    await Refused(cy.JoinCodeAsync(room.Code), 400, "invalid");
    cy.PlayerOptions = " { } ";
    await Refused(cy.JoinCodeAsync(room.Code), 403, "refused");
    await Refused(cy.WatchCodeAsync(room.Code), 403, "refused");
    cy.PlayerOptions = "{\"color\":2,\"password\":\"owl\"}";
    await Play(await Bringing(cy.PlayerOptions).WatchAsync(room.MatchId));
    Place expired = await cy.JoinCodeAsync(room.Code);
    typeof(Place).GetField("<Token>k__BackingField", BindingFlags.Instance | BindingFlags.NonPublic)!
        .SetValue(expired, "expired");
    cy.PlayerOptions = ""; // the place has its own
    await Play(expired);
    var filter = new RoomFilter { Game = "club", Listing = "{\"colors\":3}", Settings = "{\"mode\":\"a & b\"}" };
    await Until(async () => (await cy.ListRoomsAsync(filter)).Rooms.SingleOrDefault()?.Listing == filter.Listing,
        "options reach the game, also with a renewed token, and a filter finds its listing");
    filter.Settings = "{\"mode\":\"other\"}";
    Check((await cy.ListRoomsAsync(filter)).Rooms.Count == 0, "a filter leaves out other rooms");

    var found = new List<string>();
    foreach (string mode in new[] { "ctf", "koth", "ctf" })
    {
        var wish = new EnterOptions { Game = "club", Settings = $"{{\"mode\":\"{mode}\"}}" };
        found.Add((await new Server(url).EnterWithAsync(wish)).MatchId);
    }
    Check(found[0] == found[2] && found[0] != found[1], "quickplay joins those with the same settings");

    Server[] rivals = { Bringing("{\"color\":10}"), Bringing("{\"color\":20}") };
    foreach (Place place in await Task.WhenAll(rivals.Select(r => r.QueueAsync("club")))) matches.Add(new Match(place));
    await Until(async () => (await rivals[0].ListResultsAsync()).SingleOrDefault()?.Result.Number == 30,
        "options follow a ticket");
}

await Guests();
await OwnRoutes();
await Queues(await Rooms());
await Progress();
await Ranked();
await Restart();
await SignIn();
await GeneratedCalls();
await Switches("town");
await Switches("channel");
await Options();
foreach (Match match in matches) match.Dispose();
await EmptyResponsesHaveASafelistedHeader();
return Math.Min(failures, 1);
