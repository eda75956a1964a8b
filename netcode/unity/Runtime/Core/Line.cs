#nullable enable
using System;
using System.Diagnostics;
using System.Threading;
using System.Threading.Tasks;

namespace Overtime
{
    /// <summary>One call for a place, which waits in line while the servers are full.</summary>
    internal sealed class LineWait
    {
        public const int StaleAfter = 5; // failed requests in a row, after which a position is no longer shown
        public const string Pending = "pending=true"; // asks for status 202, which no proxy takes for a failure
        private static readonly TimeSpan MinInterval = TimeSpan.FromSeconds(1); // between two requests

        // For a caller without a status or a way to cancel. One with a stored place waits so long for a node's
        // first answer.
        private static readonly TimeSpan BlindWait = TimeSpan.FromSeconds(15);

        private readonly Session session;
        private readonly Action<QueueStatus>? onStatus;
        private readonly CancellationToken cancel;
        private readonly CancellationToken superseded; // makes the call throw the server's refusal instead of waiting

        public LineWait(
            Session session, Action<QueueStatus>? onStatus, CancellationToken cancel, CancellationToken superseded) =>
            (this.session, this.onStatus, this.cancel, this.superseded) = (session, onStatus, cancel, superseded);

        /// <summary>The length of a long poll at a position in line. A turn ends it anyway.</summary>
        public static int PollSeconds(int? position) => position > 150 ? 10 : 3;

        /// <summary>The pause before the next poll that a place in line, or a ticket, asks for.</summary>
        public static TimeSpan Rest(JsonObject answer) =>
            TimeSpan.FromSeconds(Math.Clamp(answer.Number("rest_s"), 0, 60));

        /// <summary>Whether the caller gets the status.</summary>
        public bool IsShown => onStatus != null;

        /// <summary>
        /// Repeats a request until there is a place. Once the player waits, no transient failure ends that. The request
        /// gets its query, whether it is a repeat, and a token that aborts it.
        /// </summary>
        public async Task<JsonObject> RunAsync(Func<string, bool, CancellationToken, Task<JsonObject>> request)
        {
            var givenUp = new CancellationTokenSource(); // not disposed, because its timer may outlast this call
            using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancel, superseded, givenUp.Token);
            using var discard = cancel.Register(() => session.LineToken = "");
            var waited = Stopwatch.StartNew();
            ServerException? cause = null; // the last refusal for want of room, or else the last failure
            string token = session.LineToken, wait = "";
            bool isInLine = false;
            try
            {
                for (int failures = 0; ;)
                {
                    TimeSpan sent = waited.Elapsed;
                    try
                    {
                        CancellationToken abort = cause == null ? cancel : stop.Token;
                        string query = $"?line={(token != "" ? Uri.EscapeDataString(token) : "new")}{wait}&{Pending}";
                        return await await Session.UnlessCancelled(request(query, cause != null, abort), abort);
                    }
                    catch (ServerException e) when (Outlasts(e))
                    {
                        if (cause == null && !IsShown && !cancel.CanBeCanceled) _ = GiveUpAsync(givenUp);
                        if (e.IsCrowded || !isInLine) cause = e;
                        isInLine |= e.IsCrowded;
                        stop.Token.ThrowIfCancellationRequested();
                        TimeSpan pause = MinInterval - (waited.Elapsed - sent);
                        if (e.Line is { } line && line.Has("token"))
                        {
                            var status = new QueueStatus(line, QueueStatus.Capacity);
                            session.LineToken = token = line.Text("token");
                            (wait, failures) = ($"&wait={PollSeconds(status.Position)}s", 0);
                            if (Rest(line) > pause) pause = Rest(line);
                            onStatus?.Invoke(status);
                        }
                        else
                        {
                            pause = Session.RetryPause(e, ++failures, keepPlace: token != "" || !isInLine);
                            if (wait == "" || failures >= StaleAfter || e.Line != null)
                                onStatus?.Invoke(new QueueStatus(e, waited.Elapsed));
                        }
                        if (pause > TimeSpan.Zero)
                            await await Session.UnlessCancelled(session.Http.DelayAsync(pause), stop.Token);
                    }
                }
            }
            catch (OperationCanceledException) when (cause != null && stop.IsCancellationRequested)
            {
                cancel.ThrowIfCancellationRequested();
                throw cause;
            }
            finally
            {
                // The token may have ended this call before it has run the callback above.
                if (cancel.IsCancellationRequested && !superseded.IsCancellationRequested) session.LineToken = "";
            }

            bool Outlasts(ServerException e) => isInLine
                ? e.IsTransient || e.IsForeign
                : e.IsCrowded || (waited.Elapsed < BlindWait && token != "" && e.IsTransient);
        }

        /// <summary>Ends the wait after BlindWait. CancelAfter would need a thread, which WebGL lacks.</summary>
        private async Task GiveUpAsync(CancellationTokenSource givenUp)
        {
            await session.Http.DelayAsync(BlindWait);
            givenUp.Cancel();
        }
    }
}
