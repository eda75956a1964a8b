#nullable enable
using System;
using System.Collections.Generic;
using System.Threading.Tasks;

namespace Overtime
{
    /// <summary>A server has refused a request, or has not answered. The message can be shown to the player.</summary>
    public sealed class ServerException : Exception
    {
        internal ServerException(string message, int status, string type) : base(message) =>
            (Status, Type) = (status, type);

        /// <summary>The HTTP status; 0 if there was no answer.</summary>
        public int Status { get; }

        /// <summary>A stable name for the problem, such as not-found; empty if the server gave none.</summary>
        public string Type { get; }
    }

    /// <summary>
    /// The HTTP API for players, which finds them a place in a match. Calls throw <see cref="ServerException"/>. They
    /// continue on the caller's synchronization context, as Unity requires.
    /// </summary>
    public sealed class Server
    {
        private const int Unauthorized = 401;

        private readonly Uri address;
        private readonly IHttp http;

        /// <summary>Creates a client for the server at an address such as http://127.0.0.1:8080.</summary>
        /// <exception cref="ArgumentException">The address is not an http or https address.</exception>
        public Server(string url, IHttp? http = null)
        {
            if (!Uri.TryCreate(url.Trim().TrimEnd('/') + "/", UriKind.Absolute, out Uri? uri) ||
                uri.Scheme is not ("http" or "https"))
                throw new ArgumentException($"\"{url}\" is not an address like https://play.example.com", nameof(url));
            (address, this.http) = (uri, http ?? new DotNetHttp());
        }

        /// <summary>The name that other players see.</summary>
        public string PlayerName { get; set; } = "";

        /// <summary>
        /// Identifies the player. The first call creates a guest and sets it. Save it and set it at the next start:
        /// the player then gets their seat back while the match keeps it.
        /// </summary>
        public string GuestToken { get; set; } = "";

        /// <summary>Finds a place in a match that has room, or in a new one.</summary>
        /// <param name="game">The game's name; by default the server's first game.</param>
        public Task<Place> EnterAsync(string game = "") => PlaceAsync("v1/quickplay", Body("game", game));

        /// <summary>Finds a place in a certain match, such as a friend's.</summary>
        public Task<Place> JoinAsync(string matchId) => PlaceAsync("v1/join", Body("match_id", matchId));

        internal async Task<string> RouteAsync(string matchId) =>
            Text(await CallAsync("v1/route?match=" + Uri.EscapeDataString(matchId), null, ""), "url");

        private static string Text(Dictionary<string, object?> answer, string name) =>
            answer.GetValueOrDefault(name) as string ?? "";

        private string Body(string name = "", string value = "")
        {
            var members = new List<string>();
            if (value.Length > 0) members.Add($"\"{name}\":{Json.Quote(value)}");
            if (PlayerName.Length > 0) members.Add($"\"name\":{Json.Quote(PlayerName)}");
            return "{" + string.Join(",", members) + "}";
        }

        private async Task<Place> PlaceAsync(string path, string body)
        {
            bool known = GuestToken.Length > 0;
            if (!known) GuestToken = Text(await CallAsync("v1/guest", Body(), ""), "token");
            try
            {
                var answer = await CallAsync(path, body, GuestToken);
                return new Place(Text(answer, "url"), Text(answer, "token"))
                {
                    MatchId = Text(answer, "match_id"),
                    Issuer = this,
                };
            }
            catch (ServerException e) when (known && e.Status == Unauthorized) // the guest has expired
            {
                GuestToken = "";
                return await PlaceAsync(path, body);
            }
            catch (ArgumentException e)
            {
                throw new ServerException($"{address.Authority} sent an invalid place: {e.Message}", 200, "");
            }
        }

        private async Task<Dictionary<string, object?>> CallAsync(string path, string? body, string token)
        {
            (int status, string content) = await http.SendAsync(new Uri(address, path), body, token);
            if (status == 0) throw new ServerException($"{address.Authority} does not answer: {content}", 0, "");
            Dictionary<string, object?> answer;
            try
            {
                answer = Json.ParseObject(content);
            }
            catch (FormatException)
            {
                throw new ServerException($"{address} is not an Overtime server (HTTP {status})", status, "");
            }
            if (status is >= 200 and < 300) return answer;
            string detail = Text(answer, "detail"), type = Text(answer, "type");
            throw new ServerException(
                detail.Length > 0 ? detail : $"{address.Authority} answers with HTTP {status}",
                status, type[(type.LastIndexOf(':') + 1)..]);
        }
    }
}
