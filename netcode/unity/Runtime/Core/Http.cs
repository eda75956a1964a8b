#nullable enable
using System;
using System.IO;
using System.Net.Http;
using System.Net.Http.Headers;
using System.Text;
using System.Threading;
using System.Threading.Tasks;

namespace Overtime
{
    /// <summary>Makes HTTP requests. Unity has its own implementation, because HttpClient fails in WebGL.</summary>
    public interface IHttp
    {
        /// <summary>Sends a request. json is null if it has no body, and bearer empty if it has no token.</summary>
        /// <remarks>The token must not follow a redirect to another origin.</remarks>
        /// <returns>The status and the body; or status 0 and the cause if no answer came within 10 s.</returns>
        Task<(int Status, string Body)> SendAsync(string method, Uri url, string? json, string bearer);

        /// <summary>Waits between two requests. Task.Delay never completes in WebGL.</summary>
        Task DelayAsync(TimeSpan time);
    }

    /// <summary>What the library's own implementations of <see cref="IHttp"/> can do in addition.</summary>
    internal interface ICancellableHttp
    {
        /// <summary>As in IHttp. The time for which the server may hold the request is added to the timeout.</summary>
        /// <exception cref="OperationCanceledException">The token has aborted the request.</exception>
        Task<(int Status, string Body, TimeSpan RetryAfter)> SendAsync(
            HttpHop hop, int heldSeconds, CancellationToken cancel);
    }

    /// <summary>One request in a chain of redirects, for an IHttp that has to follow them itself.</summary>
    internal sealed class HttpHop
    {
        private const int MaxRedirects = 10;
        private int redirects;

        public HttpHop(string method, Uri url, string? json, string bearer) =>
            (Method, Url, Json, Bearer) = (method, url, json, bearer);

        public string Method { get; }
        public Uri Url { get; }
        public string? Json { get; }
        public string Bearer { get; }

        public static bool IsRedirect(int status) => status is 301 or 302 or 303 or 307 or 308;

        /// <summary>Returns the request that a response asks for, or null if the response is final.</summary>
        public HttpHop? Follow(int status, string? location)
        {
            if (!IsRedirect(status) || redirects == MaxRedirects || string.IsNullOrEmpty(location) ||
                !Uri.TryCreate(Url, location, out Uri? to) || to.Scheme != "https" && to.Scheme != Url.Scheme)
                return null;
            // The same host may also move from http to https.
            bool trusted = to.IdnHost == Url.IdnHost &&
                (to.Scheme == Url.Scheme ? to.Port == Url.Port : to.IsDefaultPort && Url.IsDefaultPort);
            bool get = status == 303 || status < 303 && Method == "POST";
            return new HttpHop(get ? "GET" : Method, to, get ? null : Json, trusted ? Bearer : "")
            {
                redirects = redirects + 1,
            };
        }
    }

    /// <summary>Makes requests with an <see cref="HttpClient"/>.</summary>
    public sealed class DotNetHttp : IHttp, ICancellableHttp
    {
        private static readonly Lazy<HttpClient> Downloads = new(() => new()); // a replay makes many

        private readonly HttpClient? shared;

        /// <summary>Uses the given client, or a new one for each request: a game makes only a few.</summary>
        public DotNetHttp(HttpClient? client = null) => shared = client;

        internal bool KeepsConnections => shared != null;

        /// <inheritdoc/>
        public async Task<(int Status, string Body)> SendAsync(string method, Uri url, string? json, string bearer)
        {
            var hop = new HttpHop(method, url, json, bearer);
            var (status, body, _) = await ((ICancellableHttp)this).SendAsync(hop, 0, default).ConfigureAwait(false);
            return (status, body);
        }

        async Task<(int Status, string Body, TimeSpan RetryAfter)> ICancellableHttp.SendAsync(
            HttpHop hop, int heldSeconds, CancellationToken cancel)
        {
            using HttpClient? own = shared == null ? new() { Timeout = TimeSpan.FromSeconds(10 + heldSeconds) } : null;
            using var request = new HttpRequestMessage(new HttpMethod(hop.Method), hop.Url);
            if (hop.Json != null) request.Content = new StringContent(hop.Json, Encoding.UTF8, "application/json");
            if (hop.Bearer.Length > 0)
                request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", hop.Bearer);
            try
            {
                using var response = await (shared ?? own!).SendAsync(request, cancel).ConfigureAwait(false);
                string body = await response.Content.ReadAsStringAsync().ConfigureAwait(false);
                return ((int)response.StatusCode, body, response.Headers.RetryAfter?.Delta ?? TimeSpan.Zero);
            }
            catch (Exception e) when (e is HttpRequestException or IOException or OperationCanceledException)
            {
                cancel.ThrowIfCancellationRequested();
                return (0, e is OperationCanceledException ? "timeout" : e.GetBaseException().Message, TimeSpan.Zero);
            }
        }

        /// <inheritdoc/>
        public Task DelayAsync(TimeSpan time) => Task.Delay(time);

        internal async Task<byte[]> DownloadAsync(Uri url)
        {
            using var response = await (shared ?? Downloads.Value).GetAsync(url).ConfigureAwait(false);
            byte[] body = await response.Content.ReadAsByteArrayAsync().ConfigureAwait(false);
            if (response.IsSuccessStatusCode) return body;
            throw ServerException.Of(url, (int)response.StatusCode, Encoding.UTF8.GetString(body));
        }
    }
}
