#nullable enable
using System;
using System.Diagnostics;
using System.IO;
using System.Text;
using System.Threading.Tasks;
using UnityEngine;
using UnityEngine.Networking;

namespace Overtime
{
    /// <summary>
    /// Makes requests with UnityWebRequest, which works on every platform. Use it on the main thread. When the
    /// application quits, or the editor leaves Play mode, all calls that are under way are cancelled.
    /// </summary>
    public sealed class UnityHttp : IHttp
    {
        /// <inheritdoc/>
        public async Task<(int Status, string Body)> SendAsync(string method, Uri url, string? json, string bearer)
        {
            for (var request = new HttpHop(method, url, json, bearer); ;)
            {
                var (status, body, location) = await SendOnceAsync(request);
                if (request.Follow(status, location) is not { } next) return (status, body);
                request = next;
            }
        }

        internal static Task<byte[]> DownloadAsync(Uri url)
        {
            var request = new UnityWebRequest(url, "GET")
            {
                downloadHandler = new DownloadHandlerBuffer(),
                timeout = 100,
            };
            var done = new TaskCompletionSource<byte[]>();
            request.SendWebRequest().completed += _ =>
            {
                if (request.result == UnityWebRequest.Result.Success) done.SetResult(request.downloadHandler.data);
                else done.SetException(new IOException(request.error));
                request.Dispose();
            };
            return done.Task;
        }

        private static Task<(int Status, string Body, string? Location)> SendOnceAsync(HttpHop hop)
        {
            var request = new UnityWebRequest(hop.Url, hop.Method)
            {
                downloadHandler = new DownloadHandlerBuffer(),
                timeout = 10,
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
            var done = new TaskCompletionSource<(int, string, string?)>();
            void Cancel()
            {
                if (done.TrySetCanceled()) request.Abort();
            }
            Application.quitting += Cancel;
            request.SendWebRequest().completed += _ =>
            {
                Application.quitting -= Cancel;
                int status = (int)request.responseCode;
                // Unity reports a redirect beyond the limit as a connection error.
                (int, string, string?) answer = HttpHop.IsRedirect(status)
                    ? (status, "", request.GetResponseHeader("Location"))
                    : request.result == UnityWebRequest.Result.ConnectionError
                        ? (0, request.error, null)
                        : (status, request.downloadHandler.text, null);
                request.Dispose();
                done.TrySetResult(answer);
            };
            return done.Task;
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
