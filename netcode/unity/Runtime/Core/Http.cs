#nullable enable
using System;
using System.IO;
using System.Net.Http;
using System.Net.Http.Headers;
using System.Text;
using System.Threading.Tasks;

namespace Overtime
{
    /// <summary>Makes HTTP requests. Unity has its own implementation, because HttpClient fails in WebGL.</summary>
    public interface IHttp
    {
        /// <summary>Sends a request. json is null if it has no body, and bearer empty if it has no token.</summary>
        /// <returns>The status and the body; or status 0 and the cause if no answer came within 10 s.</returns>
        Task<(int Status, string Body)> SendAsync(string method, Uri url, string? json, string bearer);

        /// <summary>Waits between two requests. Task.Delay never completes in WebGL.</summary>
        Task DelayAsync(TimeSpan time);
    }

    /// <summary>Makes requests with an <see cref="HttpClient"/>.</summary>
    public sealed class DotNetHttp : IHttp
    {
        private readonly HttpClient? shared;

        /// <summary>Uses the given client, or a new one for each request: a game makes only a few.</summary>
        public DotNetHttp(HttpClient? client = null) => shared = client;

        /// <inheritdoc/>
        public async Task<(int Status, string Body)> SendAsync(string method, Uri url, string? json, string bearer)
        {
            using HttpClient? own = shared == null ? new HttpClient { Timeout = TimeSpan.FromSeconds(10) } : null;
            using var request = new HttpRequestMessage(new HttpMethod(method), url);
            if (json != null) request.Content = new StringContent(json, Encoding.UTF8, "application/json");
            if (bearer.Length > 0)
                request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", bearer);
            try
            {
                using HttpResponseMessage response = await (shared ?? own!).SendAsync(request).ConfigureAwait(false);
                return ((int)response.StatusCode, await response.Content.ReadAsStringAsync().ConfigureAwait(false));
            }
            catch (Exception e) when (e is HttpRequestException or IOException or OperationCanceledException)
            {
                return (0, e is OperationCanceledException ? "timeout" : e.GetBaseException().Message);
            }
        }

        /// <inheritdoc/>
        public Task DelayAsync(TimeSpan time) => Task.Delay(time);
    }
}
