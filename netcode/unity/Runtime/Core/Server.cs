#nullable enable
using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;

namespace Overtime
{
    /// <summary>
    /// The HTTP API for players: places in matches, rooms, queues, sign-in and progress. Calls throw
    /// <see cref="ServerException"/>. They continue on the caller's synchronization context, as Unity requires.
    /// Those that get a place, except <see cref="QueueAsync"/>, finish in the order in which they were made.
    /// While the servers are full, entering and creating a room wait in line. A player has one place there, so a later
    /// call for a place ends the wait, which then throws the exception of the type full. A call that has neither
    /// OnStatus nor a token that can be cancelled throws it after 15 s. Joining waits only with a status callback.
    /// </summary>
    public sealed class Server
    {
        private const int Listings = 4; // of the player's seats, a second apart, while a node does not respond

        private readonly object gate = new();
        private readonly Session session;
        private readonly Uri address;
        private Task placed = Task.CompletedTask; // the last call for a place; guarded by gate
        private CancellationTokenSource? line; // ends the wait of that call

        /// <summary>Creates a client for the server at an address such as http://127.0.0.1:8080.</summary>
        /// <exception cref="ArgumentException">The address is not an http or https address.</exception>
        public Server(string url, IHttp? http = null)
        {
            if (!Uri.TryCreate(url.Trim().TrimEnd('/') + "/", UriKind.Absolute, out Uri? uri) ||
                uri.Scheme is not ("http" or "https"))
                throw new ArgumentException($"\"{url}\" is not an address like https://play.example.com", nameof(url));
            (address, session) = (uri, new Session(uri, http ?? new DotNetHttp(), OnTokensChanged));
        }

        /// <summary>
        /// A call has created, renewed or dropped <see cref="GuestToken"/> or <see cref="AccountToken"/>. Without
        /// <see cref="UseProfile"/>, save both and set them at the next start: the player then keeps their progress and
        /// their seats.
        /// </summary>
        public event Action? TokensChanged;

        private event Action<string>? PlayerLeaving; // with their token

        /// <summary>The name that other players see. If it is empty, the player keeps their last name.</summary>
        public string PlayerName { get => session.Name; set => session.Name = value; }

        /// <summary>
        /// The player's options as JSON of the type that the game declares, such as {"password":"sesame"}, in up to 256
        /// bytes. Each call for a place sends them, so change them before you go to a game with other options. A queue
        /// sends them once it has found a match. A return to a held seat keeps the first ones. They are never stored.
        /// </summary>
        public string PlayerOptions { get; set; } = "";

        /// <summary>
        /// The version of the game that this build was made for; by default that of the generated types. A game
        /// refuses versions below its Def.MinClient; see <see cref="ServerException.IsOutdated"/> and
        /// <see cref="Status.IsOutdated"/>.
        /// </summary>
        public uint ClientVersion { get => session.VersionFor(""); set => session.ClientVersion = value; }

        /// <summary>
        /// The player's choice among <see cref="ListRegionsAsync"/>, for quickplay, rooms, named matches and queues. If
        /// it is empty, those calls measure the regions when the server has several, and remember the result for ten
        /// minutes.
        /// </summary>
        public string Region { get => Regions.Chosen; set => Regions.Chosen = value; }

        private RawJson? Options => RawJson.UnlessEmpty(PlayerOptions);

        internal RegionMeter Regions => session.Regions;

        /// <summary>The version that the program has set; 0 if the generated types decide.</summary>
        internal uint ChosenVersion => session.ClientVersion;

        internal IHttp Http => session.Http;

        /// <summary>Identifies the guest. A call that needs a player creates one if it is empty or expired.</summary>
        public string GuestToken { get => session.Guest; set => session.Guest = value; }

        /// <summary>
        /// Identifies the account; empty unless the player is signed in. Once it has expired, the next call clears it
        /// and fails with status 401.
        /// </summary>
        public string AccountToken { get => session.Account; set => session.Account = value; }

        /// <summary>
        /// Loads the player's tokens from a file, and saves them there whenever they change. The player is then the
        /// same in the next scene and at the next start, and keeps their place in line. If nothing is stored yet, the
        /// current tokens stay and are stored. A Unity web build also keeps them in the browser's localStorage.
        /// </summary>
        /// <param name="folder">Where the program keeps its data, such as Application.persistentDataPath.</param>
        /// <param name="profile">Tells apart the players on one device.</param>
        /// <param name="perInstance">Gives each running instance of the program its own profiles, for testing.</param>
        /// <returns>This server.</returns>
        /// <exception cref="System.IO.IOException">
        /// The file cannot be read. If it cannot be written, the call that has changed the tokens throws.
        /// </exception>
        public Server UseProfile(string folder, string profile = "default", bool perInstance = false)
        {
            var stored = new TokenFile(folder, address, profile, perInstance);
            session.UseFile(stored);
            if (stored.Load() is { } tokens) (GuestToken, AccountToken) = tokens;
            else if (session.Token.Length > 0) stored.Save(GuestToken, AccountToken);
            return this;
        }

        /// <summary>Returns what the server offers.</summary>
        public async Task<Features> GetFeaturesAsync() => new(await session.SendAsync("GET", "v1/features"));

        /// <summary>Finds a place in a match that has room, or in a new one.</summary>
        /// <param name="game">The game's name; by default the server's first game.</param>
        public Task<Place> EnterAsync(string game = "") =>
            PlaceAsync("v1/quickplay", Wish(("game", game)), game);

        /// <summary>
        /// Finds a place in the match that has a name, in a game with Def.Named. All who enter a name meet there.
        /// </summary>
        /// <param name="game">The game's name; empty for the server's first game.</param>
        /// <param name="matchName">The match's name.</param>
        public Task<Place> EnterAsync(string game, string matchName) =>
            PlaceAsync("v1/enter", Wish(("game", game), ("match_name", matchName)), game);

        /// <summary>Like EnterAsync, with options.</summary>
        public Task<Place> EnterWithAsync(EnterOptions options) => EnterWithAsync(options, CancellationToken.None);

        /// <summary>Like EnterAsync, with options. The token ends a wait in line.</summary>
        /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
        public Task<Place> EnterWithAsync(EnterOptions options, CancellationToken cancellationToken)
        {
            LineWait wait = ReplaceWait(options.OnStatus, cancellationToken);
            string game = options.Game, name = options.MatchName;
            bool existing = options.Existing && name != "";
            RawJson? settings = name == "" ? RawJson.UnlessEmpty(options.Settings) : null;
            Request wish = Wish(("game", game), ("match_name", name), ("existing", existing), ("settings", settings));
            return InOrder(EnterOrRejoinAsync(options.Rejoin.ToArray()));

            async Task<Place> EnterOrRejoinAsync(string[] games) =>
                await FindHeldSeatAsync(games, game, wish.Options) ??
                await AskAsync(name != "" ? "v1/enter" : "v1/quickplay", wish, game, wait);
        }

        /// <summary>Finds a place in a certain match, such as a friend's.</summary>
        public Task<Place> JoinAsync(string matchId) =>
            PlaceAsync("v1/join", Wish(("match_id", matchId)), about: matchId);

        /// <summary>Like <see cref="JoinAsync(string)"/>, but waits in line while the match's node is full.</summary>
        /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
        public Task<Place> JoinAsync(
            string matchId, Action<QueueStatus> onStatus, CancellationToken cancellationToken = default) =>
            InOrder(AskAsync(
                "v1/join", Wish(("match_id", matchId)), "", ReplaceWait(onStatus, cancellationToken), matchId));

        /// <summary>Finds a place in a room, by its code or invite link as the player typed or pasted it.</summary>
        public Task<Place> JoinCodeAsync(string code) =>
            PlaceAsync("v1/join", Wish(("code", code)), about: code);

        /// <summary>Like <see cref="JoinCodeAsync(string)"/>, but waits in line while the node is full.</summary>
        /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
        public Task<Place> JoinCodeAsync(
            string code, Action<QueueStatus> onStatus, CancellationToken cancellationToken = default) =>
            InOrder(AskAsync(
                "v1/join", Wish(("code", code)), "", ReplaceWait(onStatus, cancellationToken), code));

        /// <summary>Finds a spectator's place in a match of a game with Def.Watchable, even in a full one.</summary>
        public Task<Place> WatchAsync(string matchId) =>
            PlaceAsync("v1/watch", Wish(("match_id", matchId)), about: matchId);

        /// <summary>Like <see cref="WatchAsync"/>, by a room's code or invite link.</summary>
        public Task<Place> WatchCodeAsync(string code) =>
            PlaceAsync("v1/watch", Wish(("code", code)), about: code);

        /// <summary>
        /// Returns a link to the replay of a match in which the player has had a seat. If the match was not recorded,
        /// the exception has the type no-replay.
        /// </summary>
        /// <param name="matchId">The id of the match.</param>
        /// <param name="token">A player token for that match, if your backend issues them.</param>
        public async Task<ReplayLink> GetReplayLinkAsync(string matchId, string token = "")
        {
            string body = $"{{\"match_id\":{Json.Quote(matchId)}}}";
            return new(await (token.Length > 0
                ? session.SendAsync("POST", "v1/replays", body, token, about: matchId)
                : session.AsPlayerAsync("POST", "v1/replays", body, about: matchId)));
        }

        /// <summary>
        /// Returns the place at which a <see cref="Match"/> plays a replay. It makes no request, and needs no player.
        /// The match's status reports a link that does not work.
        /// </summary>
        /// <param name="link">A link; or for this server its token, or a page's address with #replay=TOKEN.</param>
        /// <param name="viewpoint">An id such as player-3; by default the link's first viewpoint.</param>
        /// <param name="position">In seconds; by default where the link starts.</param>
        public Place Replay(string link, string viewpoint = "", double? position = null) =>
            new(this, ReplayLink.Resolve(address, link), viewpoint, position);

        /// <summary>Creates a room, and returns the player's place in it with the <see cref="Place.Code"/>.</summary>
        public Task<Place> CreateRoomAsync(RoomOptions? options = null) =>
            CreateRoomAsync(options, CancellationToken.None);

        /// <summary>Creates a room. The token ends a wait in line.</summary>
        /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
        public Task<Place> CreateRoomAsync(RoomOptions? options, CancellationToken cancellationToken)
        {
            RoomOptions o = options ?? new RoomOptions();
            Request wish = Wish(
                ("game", o.Game), ("public", o.IsPublic), ("seats", (double)o.Seats),
                ("settings", string.IsNullOrWhiteSpace(o.Settings) ? null : new RawJson(o.Settings)));
            return InOrder(AskAsync("v1/rooms", wish, o.Game, ReplaceWait(o.OnStatus, cancellationToken)));
        }

        /// <summary>Returns a page of the public rooms that have a free seat.</summary>
        /// <param name="game">The game's name; by default all games.</param>
        /// <param name="after">The <see cref="RoomPage.Next"/> of the previous page.</param>
        /// <param name="limit">The size of the page, 1 to 100.</param>
        public Task<RoomPage> ListRoomsAsync(string game = "", string after = "", int limit = 20) =>
            ListRoomsAsync(new RoomFilter { Game = game }, after, limit);

        /// <summary>Like <see cref="ListRoomsAsync(string, string, int)"/>, with a filter.</summary>
        public async Task<RoomPage> ListRoomsAsync(RoomFilter filter, string after = "", int limit = 20)
        {
            string path = $"v1/rooms?game={Escape(filter.Game)}&{Page(after, limit)}";
            if (RawJson.UnlessEmpty(filter.Listing) is { } listing) path += "&listing=" + Escape(listing.Text);
            if (RawJson.UnlessEmpty(filter.Settings) is { } settings) path += "&settings=" + Escape(settings.Text);
            return new(await session.ReadAsync(path));
        }

        /// <summary>
        /// Measures the latency to each region, for a menu that sets <see cref="Region"/>. It takes up to two seconds,
        /// or more while the game loads.
        /// The nearest is first, and the list is empty if the server has nothing to choose from.
        /// </summary>
        public async Task<IReadOnlyList<RegionLatency>> ListRegionsAsync() => (await Regions.MeasureAsync()).ToArray();

        /// <summary>Returns the matches in which the player has a seat.</summary>
        public async Task<IReadOnlyList<OwnMatch>> ListMatchesAsync() =>
            (await session.AsPlayerAsync("GET", "v1/me/matches")).List("matches", m => new OwnMatch(m));

        /// <summary>Returns the player's matches that have ended, the newest first, each for its seat hold.</summary>
        public async Task<IReadOnlyList<OwnResult>> ListResultsAsync() =>
            (await session.AsPlayerAsync("GET", "v1/me/results")).List("results", r => new OwnResult(r));

        /// <summary>
        /// Waits in a matchmaking queue until there is a place, through up to a minute of transient failures, or any
        /// number while the servers are full. If no match is found in time, the exception has the type ticket-expired.
        /// A player has one ticket, so await a cancelled call before you queue again.
        /// </summary>
        /// <exception cref="OperationCanceledException">The token was cancelled; the player has left.</exception>
        public async Task<Place> QueueAsync(
            string queue, QueueOptions? options = null, CancellationToken cancellationToken = default)
        {
            line?.Cancel();
            RawJson? brought = Options;
            var wait = new QueueTicket(session, queue, options ?? new QueueOptions());
            JsonObject ticket;
            PlayerLeaving += wait.Abandon;
            try
            {
                ticket = await wait.WaitAsync(cancellationToken);
            }
            finally
            {
                PlayerLeaving -= wait.Abandon;
            }
            Place place = ToPlace(ticket.Child("place"), brought);
            // A ticket has no options, so they follow by join. The ticket's place stays, for the team and claims in it.
            if (brought != null)
            {
                string body = session.Body(("match_id", place.MatchId), ("options", brought));
                await session.PatientlyAsync("POST", "v1/join", place.MatchId, cancellationToken, body, place.Game);
            }
            (place.Role, place.Choices) = (ticket.Text("role"), ticket.Map("choices", (map, name) => map.Text(name)));
            return place;
        }

        /// <summary>
        /// Returns the player's rating before and after a match from a queue, or why it has not changed. It waits until
        /// that is decided, through up to a minute of transient failures.
        /// </summary>
        /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
        public async Task<RatingChange> GetRatingAsync(string matchId, CancellationToken cancellationToken = default)
        {
            string path = $"v1/me/ratings/{Escape(matchId)}?wait=5s";
            while (true)
            {
                JsonObject answer = await session.PatientlyAsync("GET", path, about: matchId, cancellationToken);
                if (answer.Text("state") != "pending") return new RatingChange(answer);
            }
        }

        /// <summary>
        /// Reports another player of a match to the operators, during the match or after it. It is safe to repeat. At
        /// the rate limit it does not wait, but throws with the type rate-limited.
        /// </summary>
        /// <param name="matchId">A match in which both have had a seat.</param>
        /// <param name="player">Their <see cref="Member.Number"/>.</param>
        /// <param name="reason">A code of your choice, of up to 32 letters, digits and _ . -.</param>
        /// <param name="text">The reporter's own words, up to 500 characters.</param>
        /// <param name="token">A player token from your backend. The report is then that player's.</param>
        public Task ReportAsync(string matchId, uint player, string reason, string text = "", string token = "")
        {
            string body = Json.Format(new Dictionary<string, object?>
            {
                ["match_id"] = matchId, ["player_number"] = (double)player, ["reason"] = reason, ["text"] = text,
            });
            return token.Length > 0
                ? session.SendAsync("POST", "v1/reports", body, token, once: true, about: matchId)
                : session.AsPlayerAsync("POST", "v1/reports", body, once: true, about: matchId);
        }

        /// <summary>Signs in. All later calls are made as the account.</summary>
        /// <param name="provider">One of <see cref="Features.Providers"/>.</param>
        /// <param name="token">The provider's ID token, or a Steam ticket in hexadecimal.</param>
        /// <param name="keepProgress">
        /// Whether the guest's progress moves to an account that has none. On a shared device, ask the player.
        /// </param>
        public Task<Account> SignInAsync(string provider, string token, bool keepProgress = true) =>
            SignInAsync(provider, token, "", keepProgress);

        /// <summary>Signs in with an ID token that was requested with the SHA-256 of a nonce.</summary>
        public async Task<Account> SignInAsync(string provider, string token, string nonce, bool keepProgress = true)
        {
            JsonObject answer = await session.SendAsync(
                "POST", "v1/signin", session.Body(("provider", provider), ("token", token), ("nonce", nonce)),
                keepProgress ? GuestToken : "");
            var account = new Account(answer);
            session.SetTokens(account.KeptProgress ? "" : GuestToken, answer.Text("token"));
            return account;
        }

        /// <summary>Forgets the account, and ends its waits. The player is a guest again.</summary>
        public void SignOut()
        {
            string token = AccountToken;
            session.SetTokens(GuestToken, "");
            if (token.Length > 0) EndWaits(token);
        }

        /// <summary>Returns a page of a leaderboard, and the player's own entry.</summary>
        /// <param name="board">A game's name, rating:QUEUE, or a board that the server's OnResult writes.</param>
        /// <param name="after">The <see cref="Board.Next"/> of the previous page.</param>
        /// <param name="limit">The size of the page, 1 to 100.</param>
        public async Task<Board> GetBoardAsync(string board, string after = "", int limit = 20) =>
            new(await session.ReadAsync($"v1/boards/{Escape(board)}?{Page(after, limit)}"));

        /// <summary>Returns the entries around the player's own, or the first page if they have none.</summary>
        /// <param name="board">As for <see cref="GetBoardAsync"/>.</param>
        /// <param name="limit">The size of the page, 1 to 100.</param>
        public async Task<Board> GetBoardAroundAsync(string board, int limit = 20) =>
            new(await session.ReadAsync($"v1/boards/{Escape(board)}?around=me&{Page("", limit)}"));

        /// <summary>Returns the player's scores, ratings and saves.</summary>
        public async Task<Profile> GetProfileAsync() => new(await session.AsPlayerAsync("GET", "v1/me"));

        /// <summary>Deletes the player's scores, ratings and saves on the server, and forgets their token.</summary>
        public async Task DeleteProfileAsync()
        {
            string token = session.Token;
            if (token.Length == 0) return;
            bool isAccount = token == AccountToken;
            EndWaits(token);
            await session.SendAsync("DELETE", "v1/me", null, token);
            session.SetTokens(isAccount ? GuestToken : "", isAccount ? "" : AccountToken);
        }

        /// <summary>
        /// Calls a route of the game's own (Config.Handler) as the player: with POST if there is a body, else with GET.
        /// </summary>
        /// <returns>The response, which is null in JSON if it is empty.</returns>
        public async Task<JsonValue> FetchAsync(string path, JsonValue? body = null)
        {
            string relative = "./" + path.TrimStart('/'); // the token must not reach another host
            return new((await session.AsPlayerAsync(body == null ? "GET" : "POST", relative, body?.ToString())).Value);
        }

        internal async Task<string> RouteAsync(string matchId) =>
            (await session.SendAsync("GET", "v1/route?match=" + Escape(matchId), about: matchId)).Text("url");

        internal Task<Place> RenewAsync(string matchId, RawJson? options, string game = "", bool watch = false) =>
            AskAsync(watch ? "v1/watch" : "v1/join", WishWith(options, ("match_id", matchId)), game, about: matchId);

        /// <summary>Notes that a node has a match, or stands by for it.</summary>
        internal void NoteNode(string matchId, string url) => session.Nodes.Note(matchId, url);

        /// <summary>Discards the place in line, which is needed again only if the player does not get in.</summary>
        internal void NoteSeated() => session.LineToken = "";

        private static string Escape(string text) => Uri.EscapeDataString(text);

        private static string Page(string after, int limit) =>
            FormattableString.Invariant($"after={Escape(after)}&limit={limit}");

        private void OnTokensChanged()
        {
            session.File?.Save(GuestToken, AccountToken);
            TokensChanged?.Invoke();
        }

        private Request Wish(params (string, object?)[] members) => WishWith(Options, members);

        private Request WishWith(RawJson? options, params (string, object?)[] members) =>
            new(session.Body(members.Append(("options", options)).ToArray()), options);

        private Task<Place> PlaceAsync(string path, Request wish, string game = "", string about = "") =>
            InOrder(AskAsync(path, wish, game, ReplaceWait(null, CancellationToken.None), about));

        private void EndWaits(string token)
        {
            line?.Cancel();
            session.LineToken = "";
            PlayerLeaving?.Invoke(token);
        }

        private LineWait ReplaceWait(Action<QueueStatus>? onStatus, CancellationToken cancel)
        {
            var wait = new CancellationTokenSource();
            Interlocked.Exchange(ref line, wait)?.Cancel();
            return new LineWait(session, onStatus, cancel, wait.Token);
        }

        /// <summary>Ends like a call, but not before the earlier ones, so that the last call wins.</summary>
        private Task<Place> InOrder(Task<Place> answer)
        {
            lock (gate) return (Task<Place>)(placed = AfterAsync(placed));

            async Task<Place> AfterAsync(Task earlier)
            {
                if (earlier.IsCompleted) return await answer;
                await Task.WhenAny(earlier); // its failure is its own
                await Task.Yield();          // lets its caller continue first
                return await answer;
            }
        }

        /// <summary>Returns null if the player has no seat in these games. It throws rather than miss one.</summary>
        private async Task<Place?> FindHeldSeatAsync(string[] games, string optionsGame, RawJson? options)
        {
            if (games.Length == 0 || session.Token.Length == 0) return null;
            for (int left = Listings - 1; ; left--)
            {
                JsonObject answer = await session.AsPlayerAsync("GET", "v1/me/matches");
                OwnMatch[] seats = answer.List("matches", m => new OwnMatch(m));
                foreach (OwnMatch seat in games.SelectMany(game => seats.Where(m => m.Game == game)))
                {
                    try
                    {
                        return await RenewAsync(seat.MatchId, seat.Game == optionsGame ? options : null, seat.Game);
                    }
                    catch (ServerException e) when (e.Status is 403 or 404 or 409 && !e.IsOutdated)
                    {
                        // The match is over, or no longer has a seat for the player.
                    }
                }
                if (!answer.Flag("partial") || left == 0) return null;
                await session.Http.DelayAsync(TimeSpan.FromSeconds(1));
            }
        }

        private async Task<Place> AskAsync(
            string path, Request wish, string game, LineWait? wait = null, string about = "") =>
            ToPlace(await (path switch
            {
                "v1/quickplay" or "v1/rooms" or "v1/enter" when wait != null => wait.RunAsync((query, once, abort) =>
                    Regions.PostAsync(path + query, wish.Body, once, game, cancel: abort)),
                "v1/join" when wait is { IsShown: true } => wait.RunAsync((query, once, abort) =>
                    session.AsPlayerAsync("POST", path + query, wish.Body, once, game, about, abort)),
                _ => session.AsPlayerAsync("POST", path, wish.Body, game: game, about: about),
            }), wish.Options);

        private Place ToPlace(JsonObject answer, RawJson? options)
        {
            NoteNode(answer.Text("match_id"), answer.Text("url"));
            try
            {
                return new Place(answer.Text("url"), answer.Text("token"))
                {
                    MatchId = answer.Text("match_id"),
                    Game = answer.Text("game"),
                    Code = answer.Text("code"),
                    Region = answer.Text("region"),
                    StableId = Profile.StableIdOf(answer),
                    IsSpectator = answer.Flag("spectator"),
                    Options = options,
                    Issuer = this,
                };
            }
            catch (ArgumentException e)
            {
                throw new ServerException($"the server sent an invalid place: {e.Message}", 200, "");
            }
        }

        /// <summary>The body of a request for a place, and the player's options in it.</summary>
        private readonly struct Request
        {
            public Request(string body, RawJson? options) => (Body, Options) = (body, options);

            public string Body { get; }

            public RawJson? Options { get; }
        }
    }
}
