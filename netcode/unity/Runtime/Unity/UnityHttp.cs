#nullable enable
using System;
using System.Diagnostics;
using System.IO;
using System.Text;
using System.Threading;
using System.Threading.Tasks;
using UnityEngine;
using UnityEngine.Networking;

namespace Overtime
{
    /// <summary>
    /// Makes requests with UnityWebRequest, which works on every platform. Use it on the main thread. When the
    /// application quits, or the editor leaves Play mode, all calls that are under way are cancelled.
    /// </summary>
    public sealed class UnityHttp : IHttp, ICancellableHttp
    {
        /// <inheritdoc/>
        public async Task<(int Status, string Body)> SendAsync(string method, Uri url, string? json, string bearer)
        {
            var hop = new HttpHop(method, url, json, bearer);
            var (status, body, _) = await ((ICancellableHttp)this).SendAsync(hop, 0, default);
            return (status, body);
        }

        async Task<(int Status, string Body, TimeSpan RetryAfter)> ICancellableHttp.SendAsync(
            HttpHop hop, int heldSeconds, CancellationToken cancel)
        {
            while (true)
            {
                var (status, body, location, retryAfter) = await SendOnceAsync(hop, heldSeconds, cancel);
                if (hop.Follow(status, location) is not { } next)
                    return (status, body, TimeSpan.FromSeconds(int.TryParse(retryAfter, out int s) ? s : 0));
                hop = next;
            }
        }

        internal static Task<byte[]> DownloadAsync(Uri url)
        {
#if UNITY_WEBGL && !UNITY_EDITOR
            // The index of a running match grows, and a CDN may have told the browser to keep it for hours.
            if (url.Segments.Length > 2 && url.Segments[^2] == "replays/")
                url = new Uri(url, $"?t={DateTimeOffset.UtcNow.ToUnixTimeSeconds()}");
#endif
            var request = new UnityWebRequest(url, "GET")
            {
                downloadHandler = new DownloadHandlerBuffer(),
                timeout = 100,
            };
            var done = new TaskCompletionSource<byte[]>();
            request.SendWebRequest().completed += _ =>
            {
                if (request.result == UnityWebRequest.Result.Success) done.SetResult(request.downloadHandler.data);
                else if (request.result == UnityWebRequest.Result.ProtocolError)
                    done.SetException(ServerException.Of(url, (int)request.responseCode, request.downloadHandler.text));
                else done.SetException(new IOException(request.error));
                request.Dispose();
            };
            return done.Task;
        }

        private static async Task<(int Status, string Body, string? Location, string? RetryAfter)> SendOnceAsync(
            HttpHop hop, int heldSeconds, CancellationToken cancel)
        {
            var request = new UnityWebRequest(hop.Url, hop.Method)
            {
                downloadHandler = new DownloadHandlerBuffer(),
                timeout = 10 + heldSeconds,
            };
            if (hop.Json != null)
            {
                request.uploadHandler = new UploadHandlerRaw(Encoding.UTF8.GetBytes(hop.Json));
                request.SetRequestHeader("Content-Type", "application/json");
            }
            if (hop.Bearer.Length > 0)
            {
                request.SetRequestHeader("Authorization", "Bearer " + hop.Bearer);
#if !UNITY_WEBGL || UNITY_EDITOR
                request.redirectLimit = 0; // Unity would send the token to any host; a browser drops it by itself
#endif
            }
            var done = new TaskCompletionSource<(int, string, string?, string?)>();
            void Cancel()
            {
                if (done.TrySetCanceled(CancellationToken.None)) request.Abort();
            }
            Application.quitting += Cancel;
            request.SendWebRequest().completed += _ =>
            {
                Application.quitting -= Cancel;
                int status = (int)request.responseCode;
                // Unity reports a redirect beyond the limit as a connection error.
                (int, string, string?, string?) answer = HttpHop.IsRedirect(status)
                    ? (status, "", request.GetResponseHeader("Location"), null)
                    : request.result == UnityWebRequest.Result.ConnectionError
                        ? (0, request.error, null, null)
                        : (status, request.downloadHandler.text, null, request.GetResponseHeader("Retry-After"));
                request.Dispose();
                done.TrySetResult(answer);
            };
            try
            {
                return await await Session.UnlessCancelled(done.Task, cancel);
            }
            finally
            {
                Cancel(); // here, on the main thread, because any thread may cancel the token
            }
        }

        /// <inheritdoc/>
        public async Task DelayAsync(TimeSpan time)
        {
            bool hasQuit = false;
            void Cancel() => hasQuit = true;
            Application.quitting += Cancel;
            for (var watch = Stopwatch.StartNew(); watch.Elapsed < time && !hasQuit;) await Task.Yield();
            Application.quitting -= Cancel;
            if (hasQuit) throw new OperationCanceledException("the application has quit");
        }
    }
}
