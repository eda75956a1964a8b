#nullable enable
using System;
using System.Diagnostics;
using System.Linq;
using System.Text.RegularExpressions;
using System.Threading;
using System.Threading.Tasks;

namespace Overtime
{
    /// <summary>Makes the requests of a <see cref="Server"/>, and keeps the player's tokens up to date.</summary>
    internal sealed class Session
    {
        private const int Accepted = 202, NoContent = 204, Unauthorized = 401, TooManyRequests = 429;
        private const int MaxErrorText = 300;
        private const double PatienceSeconds = 60; // with rate limits
        private const int LineMinutes = 30; // for which the token of a place in line is good
        private const int FallbackSeconds = 2; // without an answer from a node, on top of a long poll's time

        private readonly Uri address;
        private readonly Action tokensChanged;
        private readonly object gate = new(); // without a synchronization context, calls continue on any thread
        private Task<JsonObject>? creating;
        private string datedLine = ""; // the minute in which the line token came, a space, and the token

        public Session(Uri address, IHttp http, Action tokensChanged) =>
            (this.address, Http, this.tokensChanged, Regions) = (address, http, tokensChanged, new RegionMeter(this));

        public IHttp Http { get; }

        public RegionMeter Regions { get; }

        public string Name { get; set; } = "";

        public string Guest { get; set; } = "";

        public string Account { get; set; } = "";

        public MatchNodes Nodes { get; } = new();

        /// <summary>Where the tokens are stored, if anywhere.</summary>
        public TokenFile? File { get; private set; }

        /// <summary>Proves the player's place in line; empty if there is none, or if it has expired.</summary>
        public string LineToken
        {
            get
            {
                string[] parts = datedLine.Split(' ', 2);
                bool isFresh = int.TryParse(parts[0], out int came) && Math.Abs(Minute - came) <= LineMinutes;
                return isFresh && parts.Length == 2 ? parts[1] : "";
            }
            set
            {
                string dated = value.Length > 0 ? FormattableString.Invariant($"{Minute} {value}") : "";
                if (Interlocked.Exchange(ref datedLine, dated) != dated) File?.SaveLine(dated);
            }
        }

        private static long Minute => DateTimeOffset.UtcNow.ToUnixTimeSeconds() / 60;

        /// <summary>Stores the tokens in a file from now on, and takes up its place in line.</summary>
        public void UseFile(TokenFile file) => (datedLine, File) = (file.LoadLine(), file);

        /// <summary>The version that the program has set; 0 if the generated types decide.</summary>
        public uint ClientVersion { get; set; }

        public string Token => Account.Length > 0 ? Account : Guest;

        public uint VersionFor(string game) => ClientVersion != 0 ? ClientVersion : GameTypes.VersionForRequest(game);

        public void SetTokens(string guest, string account)
        {
            if (guest == Guest && account == Account) return;
            (Guest, Account) = (guest, account);
            tokensChanged();
        }

        /// <summary>Returns a JSON object of the player's name and the members that are not empty.</summary>
        public string Body(params (string Name, object? Value)[] members) => Json.Format(members
            .Append((Name: "name", Value: Name))
            .Where(m => m.Value is not (null or "" or false or 0.0))
            .ToDictionary(m => m.Name, m => m.Value));

        /// <summary>How long a player keeps waiting while the server fails.</summary>
        public static TimeSpan FailurePatience => TimeSpan.FromSeconds(60);

        /// <summary>
        /// The pause after some failures in a row. Its random part keeps a crowd from returning all at once. That grows
        /// to 30 s, or to 4 s with a place to keep.
        /// </summary>
        public static TimeSpan RetryPause(ServerException last, int failures, bool keepPlace)
        {
            if (last.Line is { } line && LineWait.Rest(line) > TimeSpan.Zero) return LineWait.Rest(line);
            double most = (keepPlace ? Math.Min(failures, 8) : Math.Min(Math.Pow(failures, 2), 60)) / 2;
            double share = new Random(Guid.NewGuid().GetHashCode()).NextDouble();
            return TimeSpan.FromSeconds(last.RetrySeconds + most * share);
        }

        /// <summary>Returns a task once it has completed, or throws as soon as the token is cancelled.</summary>
        public static async Task<T> UnlessCancelled<T>(T task, CancellationToken token) where T : Task
        {
            var cancelled = new TaskCompletionSource<bool>();
            using (token.Register(() => cancelled.TrySetResult(true))) await Task.WhenAny(task, cancelled.Task);
            token.ThrowIfCancellationRequested();
            return task;
        }

        /// <summary>Repeats a request as the player through transient failures.</summary>
        public async Task<JsonObject> PatientlyAsync(
            string method, string path, string about, CancellationToken cancel, string? body = null, string game = "")
        {
            for (var failing = Stopwatch.StartNew(); ;)
            {
                cancel.ThrowIfCancellationRequested();
                try
                {
                    Task<JsonObject> request = AsPlayerAsync(method, path, body, false, game, about, cancel);
                    return await await UnlessCancelled(request, cancel);
                }
                catch (ServerException e) when (e.IsTransient && failing.Elapsed < FailurePatience)
                {
                    await await UnlessCancelled(Http.DelayAsync(RetryPause(e, 1, keepPlace: true)), cancel);
                }
            }
        }

        /// <summary>Reads what a visitor may read without becoming a guest.</summary>
        public Task<JsonObject> ReadAsync(string path) =>
            Token.Length > 0 ? AsPlayerAsync("GET", path) : SendAsync("GET", path);

        /// <summary>Makes a request as the account, else as the known guest, else as a new guest.</summary>
        public async Task<JsonObject> AsPlayerAsync(
            string method, string path, string? body = null, bool once = false, string game = "",
            string about = "", CancellationToken abort = default)
        {
            string token = Token;
            bool isAccount = Account.Length > 0;
            if (VersionFor(game) is > 0 and uint version && !IsOwn(path))
                path += $"{(path.Contains('?') ? '&' : '?')}client_version={version}";
            try
            {
                if (token.Length > 0)
                    return Renew(token, await SendAsync(method, path, body, token, once, about, abort));
            }
            catch (ServerException e) when (
                e.Status == Unauthorized && (IsOwn(path) ? e.Type == "unauthorized" : !e.IsForeign))
            {
                if (isAccount)
                {
                    if (Account == token) SetTokens(Guest, "");
                    throw new ServerException("your sign-in has expired: sign in again", e.Status, e.Type);
                }
            }
            abort.ThrowIfCancellationRequested();
            token = await ReplaceGuestAsync(token, path.Contains(LineWait.Pending) ? "?" + LineWait.Pending : "");
            return Renew(token, await SendAsync(method, path, body, token, once, about, abort));
        }

        /// <summary>
        /// Makes a request. Unless once is set, it repeats it after status 429. With the id of a match that it is
        /// about, it may also go to that match's nodes, and must be safe to repeat.
        /// </summary>
        public async Task<JsonObject> SendAsync(
            string method, string path, string? body = null, string token = "", bool once = false,
            string about = "", CancellationToken abort = default)
        {
            for (double waited = 0; ;)
            {
                try
                {
                    return await AttemptAsync(method, path, body, token, about, abort);
                }
                catch (ServerException e) when (e.Status == TooManyRequests && !once && waited < PatienceSeconds)
                {
                    if (e.RetrySeconds > PatienceSeconds) throw;
                    // The random part keeps a crowd from returning all at once.
                    double pause = e.RetrySeconds + waited / 8 + new Random(Guid.NewGuid().GetHashCode()).NextDouble();
                    waited += pause;
                    await Http.DelayAsync(TimeSpan.FromSeconds(pause));
                }
            }
        }

        /// <summary>A route of the game's own may answer with any JSON, with nothing, or with plain text.</summary>
        private static bool IsOwn(string path) => !path.StartsWith("v1/", StringComparison.Ordinal);

        /// <summary>For how long the server may hold a long poll.</summary>
        private static int HeldSeconds(string path) =>
            !IsOwn(path) && int.TryParse(Regex.Match(path, @"[?&]wait=(\d+)s").Groups[1].Value, out int s) ? s : 0;

        /// <summary>
        /// Turns to a match's nodes if the server's own address gives no answer soon. If they give none either, that
        /// address gets its full time: it may only be slow.
        /// </summary>
        private async Task<JsonObject> AttemptAsync(
            string method, string path, string? body, string token, string match, CancellationToken abort)
        {
            Uri[] others = Nodes.Beside(address, match);
            foreach (Uri node in others.Length > 0 ? others.Prepend(address) : others)
            {
                using var brief = CancellationTokenSource.CreateLinkedTokenSource(abort);
                Task<JsonObject> answer = AskAsync(node, method, path, body, token, brief.Token);
                await Task.WhenAny(answer, Http.DelayAsync(TimeSpan.FromSeconds(FallbackSeconds + HeldSeconds(path))));
                try
                {
                    if (answer.IsCompleted) return await answer;
                    brief.Cancel();
                }
                catch (ServerException e) when (e.IsForeign || (e.Status >= 500 && !e.IsCrowded))
                {
                    // The next node may do better.
                }
            }
            return await AskAsync(address, method, path, body, token, abort);
        }

        private async Task<JsonObject> AskAsync(
            Uri node, string method, string path, string? body, string token, CancellationToken abort)
        {
            abort.ThrowIfCancellationRequested();
            var url = new Uri(node, path);
            var (status, content, retry) = (0, "", TimeSpan.Zero);
            if (Http is ICancellableHttp own)
                (status, content, retry) = await own.SendAsync(new(method, url, body, token), HeldSeconds(path), abort);
            else
                (status, content) = await Http.SendAsync(method, url, body, token);
            try
            {
                return Parse(path, status, content);
            }
            catch (ServerException e)
            {
                e.RetrySeconds = Math.Max(1, retry.TotalSeconds);
                throw;
            }
        }

        private JsonObject Parse(string path, int status, string content)
        {
            if (status == 0) throw new ServerException($"{address.Authority} is not responding", 0, "", content);
            JsonObject answer;
            try
            {
                if (IsOwn(path)) answer = new JsonObject(content.Length > 0 ? Json.Parse(content) : null);
                else answer = new JsonObject(status == NoContent ? null : Json.ParseObject(content));
            }
            catch (FormatException) when (IsOwn(path))
            {
                string text = status < 300 ? "the response is not JSON" : content.Trim();
                throw new ServerException(text[..Math.Min(text.Length, MaxErrorText)], status, "");
            }
            catch (FormatException)
            {
                string cause = $"{address} has not answered as an Overtime server does";
                throw new ServerException(ServerException.Unexplained(address, status), status, "", cause);
            }
            if (status == Accepted && !IsOwn(path) && answer.Has("line"))
                throw new ServerException("the servers are full", 503, "full") { Line = answer.Child("line") };
            if (status is >= 200 and < 300) return answer;
            throw ServerException.Of(address, status, answer, IsOwn(path));
        }

        /// <summary>Replaces an empty or expired guest token. Concurrent calls get the same new guest.</summary>
        private async Task<string> ReplaceGuestAsync(string old, string query)
        {
            Task<JsonObject> request;
            lock (gate)
            {
                if (Guest != old && Guest.Length > 0) return Guest;
                request = creating ??= SendAsync("POST", "v1/guest" + query, Body());
            }
            try
            {
                string token = (await request).Text("token");
                if (Guest == old || Guest.Length == 0) SetTokens(token, Account);
                return Guest;
            }
            finally
            {
                lock (gate)
                {
                    if (creating == request) creating = null;
                }
            }
        }

        /// <summary>Stores the renewed token of an answer, unless the player who asked has been replaced.</summary>
        private JsonObject Renew(string used, JsonObject answer)
        {
            string token = (answer.Has("place") ? answer.Child("place") : answer).Text("guest_token");
            if (token.Length > 0) SetTokens(Guest == used ? token : Guest, Account == used ? token : Account);
            return answer;
        }
    }
}
