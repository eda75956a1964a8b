#nullable enable
using System;
using System.Collections.Generic;
using System.Diagnostics;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;

namespace Overtime
{
    /// <summary>How a player waits in a queue.</summary>
    public sealed class QueueOptions
    {
        /// <summary>The code of a room that the player is in. Each of its players must queue with it.</summary>
        public string Party { get; set; } = "";

        /// <summary>The round-trip time to each region. If it is empty, see <see cref="Server.Region"/>.</summary>
        public IDictionary<string, TimeSpan> Latency { get; } = new Dictionary<string, TimeSpan>();

        /// <summary>The roles that the player will take, the preferred one first. If it is empty, any.</summary>
        public IList<string> Roles { get; } = new List<string>();

        /// <summary>The values that the player agrees to, by choice. If a choice is missing, any.</summary>
        public IDictionary<string, string[]> Choices { get; } = new Dictionary<string, string[]>();

        /// <summary>
        /// Asks the player, once for each ready check; false declines and leaves the queue. The token is cancelled when
        /// the check is over, and a later answer is ignored. If it is null, a queue with a ready check refuses the
        /// player.
        /// </summary>
        public Func<ReadyCheck, CancellationToken, Task<bool>>? Accept { get; set; }

        /// <summary>Is told why the player waits, at the start and then every few seconds.</summary>
        public Action<QueueStatus>? OnStatus { get; set; }
    }

    /// <summary>A match has been found, and starts once all its players have accepted.</summary>
    public sealed class ReadyCheck
    {
        internal ReadyCheck(JsonObject o)
        {
            Left = TimeSpan.FromSeconds(o.Number("left_s"));
            Accepted = (int)o.Number("accepted");
            Players = (int)o.Number("players");
            HasAccepted = o.Flag("mine");
        }

        /// <summary>The time that is left to accept.</summary>
        public TimeSpan Left { get; }

        /// <summary>How many of the players have accepted.</summary>
        public int Accepted { get; }

        /// <summary>How many have to.</summary>
        public int Players { get; }

        /// <summary>Whether this player has accepted.</summary>
        public bool HasAccepted { get; }
    }

    /// <summary>Why a player waits in a queue, or in line while the servers are full.</summary>
    public sealed class QueueStatus
    {
        internal const string Capacity = "capacity";

        internal QueueStatus(ServerException failure, TimeSpan waited) =>
            (Text, Waited, Reason) = (failure.Line?.Text("text") ?? failure.Message, waited, Capacity);

        internal QueueStatus(JsonObject o, string? reason = null)
        {
            IsGathering = o.Text("state") == "gathering";
            Text = o.Text("text");
            Waited = TimeSpan.FromSeconds(o.Number("waited_s"));
            Reason = reason ?? o.Text("reason");
            if (o.Has("position")) Position = (int)o.Number("position");
            Region = o.Text("region");
            if (o.Has("estimate_s")) Estimate = TimeSpan.FromSeconds(o.Number("estimate_s"));
            IsHopeless = o.Flag("hopeless");
            if (o.Has("accept")) ReadyCheck = new ReadyCheck(o.Child("accept"));
        }

        /// <summary>Whether some of the party are not ready yet.</summary>
        public bool IsGathering { get; }

        /// <summary>The reason. It may contain other players' names: show it without rich text.</summary>
        public string Text { get; }

        /// <summary>How long the ticket has been in the queue.</summary>
        public TimeSpan Waited { get; }

        /// <summary>The reason as a code, such as players, skill or leaver_wait. Servers may add codes.</summary>
        public string Reason { get; }

        /// <summary>About how much longer the wait is; null if that is unknown.</summary>
        public TimeSpan? Estimate { get; }

        /// <summary>Whether waiting cannot help, as with a ping that is too high for the queue.</summary>
        public bool IsHopeless { get; }

        /// <summary>Null except during a ready check.</summary>
        public ReadyCheck? ReadyCheck { get; }

        /// <summary>The place in line, from 1, while the reason is capacity; null if it is unknown.</summary>
        public int? Position { get; }

        /// <summary>Where the player waits in line; empty if the servers have no regions.</summary>
        public string Region { get; } = "";

        /// <summary>A line for the player: the text, which names the position, and the estimate if any.</summary>
        public string Summary => (IsHopeless ? 0 : Estimate?.TotalSeconds ?? 0) switch
        {
            <= 0 => Text,
            < 90 and var seconds => $"{Text} (about {Math.Ceiling(seconds)} s)",
            var seconds => $"{Text} (about {seconds / 60:0} min)",
        };
    }

    /// <summary>One stay in a queue.</summary>
    internal sealed class QueueTicket
    {
        private const int FirstRemeasure = 1, LastRemeasure = 11; // refusals for the ping, about 30 s apart
        private const string Entry = "v1/queue?" + LineWait.Pending;
        private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1); // while gathering

        private readonly Session session;
        private readonly QueueOptions options;
        private readonly string body;
        private readonly bool hasLatency; // from the caller
        private readonly TaskCompletionSource<JsonObject> refused = new(); // fails if the player declines or has gone
        private string id = "";
        private string seen = ""; // id of the ready check
        private CancellationTokenSource? prompt;
        private string? owner; // token of the player who has gone: only they can give up the ticket
        private int polls, failures, refusals, pollSeconds = LineWait.PollSeconds(null);
        private bool isFull; // no transient failure ends a wait for room

        public QueueTicket(Session session, string queue, QueueOptions options)
        {
            (this.session, this.options) = (session, options);
            var latency = options.Latency.ToDictionary(r => r.Key, r => (object?)r.Value.TotalMilliseconds);
            var choices = options.Choices.ToDictionary(c => c.Key, c => (object?)c.Value.ToList<object?>());
            hasLatency = latency.Count > 0;
            body = session.Body(
                ("queue", queue), ("party", options.Party), ("latency_ms", hasLatency ? latency : null),
                ("roles", options.Roles.Count > 0 ? options.Roles.ToList<object?>() : null),
                ("choices", choices.Count > 0 ? choices : null), ("can_accept", options.Accept != null));
        }

        /// <summary>Ends the wait, because the player with this token signs out or is deleted.</summary>
        public void Abandon(string token)
        {
            owner ??= token;
            refused.TrySetException(Expired("you have left the queue", "cancelled"));
        }

        /// <summary>Enters the queue and returns the assigned ticket. It leaves the queue before it throws.</summary>
        public async Task<JsonObject> WaitAsync(CancellationToken cancel)
        {
            cancel.ThrowIfCancellationRequested();
            using var over = CancellationTokenSource.CreateLinkedTokenSource(cancel);
            var waited = Stopwatch.StartNew();
            try
            {
                for (var failing = Stopwatch.StartNew(); ; cancel.ThrowIfCancellationRequested())
                {
                    if (refused.Task.IsCompleted) await refused.Task;
                    TimeSpan pause = Pause;
                    try
                    {
                        JsonObject ticket = await NextAsync(cancel, over.Token);
                        cancel.ThrowIfCancellationRequested();
                        if (ticket.Has("line_token")) session.LineToken = ticket.Text("line_token");
                        if (ticket.Has("place")) return ticket;
                        if (ticket.Text("state") == "expired")
                            throw Expired(ticket.Text("text"), ticket.Text("reason"));
                        failing.Restart();
                        var status = new QueueStatus(ticket);
                        if (status is { IsHopeless: true, Reason: "ping" } && await RemeasureAsync()) continue;
                        (failures, isFull) = (0, status.Reason == QueueStatus.Capacity);
                        pollSeconds = LineWait.PollSeconds(status.Position);
                        Prompt(ticket.Child("accept").Text("id"), status.ReadyCheck);
                        options.OnStatus?.Invoke(status);
                        if (id.Length > 0) pause = LineWait.Rest(ticket);
                        if (pause == TimeSpan.Zero) continue;
                    }
                    catch (ServerException e) when (
                        (e.IsTransient || (isFull && e.IsForeign)) && !refused.Task.IsCompleted)
                    {
                        (failures, isFull) = (failures + 1, isFull || e.IsCrowded);
                        if (!isFull && failing.Elapsed >= Session.FailurePatience) throw;
                        if (isFull && (id.Length == 0 || failures >= LineWait.StaleAfter || e.Line != null))
                            options.OnStatus?.Invoke(new QueueStatus(e, waited.Elapsed));
                        pause = Session.RetryPause(e, failures, !isFull || id.Length > 0 || options.Party.Length > 0);
                    }
                    Task paused = await await Session.UnlessCancelled(
                        Task.WhenAny(refused.Task, session.Http.DelayAsync(pause)), cancel);
                    await paused;
                }
            }
            catch
            {
                if (cancel.IsCancellationRequested) session.LineToken = "";
                over.Cancel();
                await LeaveAsync();
                throw;
            }
            finally
            {
                prompt?.Cancel();
            }
        }

        private static ServerException Expired(string text, string reason) =>
            new(text, 410, "ticket-expired") { Reason = reason };

        /// <summary>
        /// Has the next ticket measure the regions again, if that is due. Returns whether it has given up this one.
        /// </summary>
        private async Task<bool> RemeasureAsync()
        {
            if (hasLatency || ++refusals is not (FirstRemeasure or LastRemeasure)) return false;
            session.Regions.Forget();
            if (options.Party.Length > 0) return false; // the wait of the others would end
            await LeaveAsync();
            (id, polls) = ("", 0);
            return true;
        }

        /// <summary>Ends the prompt of a check that is over, and begins that of a new one.</summary>
        private void Prompt(string checkId, ReadyCheck? check)
        {
            if (checkId == seen) return;
            prompt?.Cancel();
            (seen, prompt) = (checkId, new CancellationTokenSource());
            if (check is { HasAccepted: false }) _ = AnswerAsync(check, prompt.Token);
        }

        private async Task AnswerAsync(ReadyCheck check, CancellationToken over)
        {
            try
            {
                if (options.Accept == null || !await options.Accept(check, over))
                    throw Expired("you have declined the match", "declined");
                await session.PatientlyAsync("POST", $"v1/queue/{id}/accept", about: options.Party, over);
            }
            catch (Exception e)
            {
                if (!over.IsCancellationRequested) refused.TrySetException(e);
            }
        }

        private async Task<JsonObject> NextAsync(CancellationToken cancel, CancellationToken over)
        {
            string party = options.Party;
            if (id.Length == 0)
            {
                // This request is not cancelled, because only its answer names the ticket to give up.
                JsonObject ticket = await (hasLatency
                    ? session.AsPlayerAsync("POST", Entry, body, once: true, about: party, abort: default)
                    : session.Regions.PostAsync(Entry, body, once: true, abortable: false, about: party,
                        cancel: cancel));
                id = Uri.EscapeDataString(ticket.Text("ticket_id"));
                return ticket;
            }
            string path = $"v1/queue/{id}?wait={(polls++ > 0 ? pollSeconds : 0)}s&{LineWait.Pending}";
            if (seen.Length > 0) path += "&seen=" + Uri.EscapeDataString(seen);
            if (session.LineToken is { Length: > 0 } line) path += "&line=" + Uri.EscapeDataString(line);
            Task<JsonObject> poll = session.AsPlayerAsync("GET", path, once: true, about: party, abort: over);
            Task<JsonObject> first = await await Session.UnlessCancelled(Task.WhenAny(refused.Task, poll), cancel);
            return await first;
        }

        private async Task LeaveAsync()
        {
            string token = owner ?? session.Token;
            if (token.Length == 0 || (id.Length == 0 && options.Party.Length == 0)) return;
            string path = id.Length > 0 ? "v1/queue/" + id : "v1/parties/" + Uri.EscapeDataString(options.Party);
            try
            {
                await session.SendAsync("DELETE", path, null, token, once: true, about: options.Party);
            }
            catch (ServerException)
            {
                // The server cancels a ticket that nobody polls.
            }
        }
    }
}
