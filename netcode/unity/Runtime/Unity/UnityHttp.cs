#nullable enable
using System;
using System.Diagnostics;
using System.Text;
using System.Threading.Tasks;
using UnityEngine.Networking;

namespace Overtime
{
    /// <summary>
    /// Makes requests with UnityWebRequest, which works on every platform. Use it on the main thread.
    /// </summary>
    public sealed class UnityHttp : IHttp
    {
        /// <inheritdoc/>
        public Task<(int Status, string Body)> SendAsync(string method, Uri url, string? json, string bearer)
        {
            var request = new UnityWebRequest(url, method)
            {
                downloadHandler = new DownloadHandlerBuffer(),
                timeout = 10,
            };
            if (json != null)
            {
                request.uploadHandler = new UploadHandlerRaw(Encoding.UTF8.GetBytes(json));
                request.SetRequestHeader("Content-Type", "application/json");
            }
            if (bearer.Length > 0) request.SetRequestHeader("Authorization", "Bearer " + bearer);
            var done = new TaskCompletionSource<(int, string)>();
            request.SendWebRequest().completed += _ =>
            {
                var answer = request.result == UnityWebRequest.Result.ConnectionError
                    ? (0, request.error)
                    : ((int)request.responseCode, request.downloadHandler.text);
                request.Dispose();
                done.SetResult(answer);
            };
            return done.Task;
        }

        /// <inheritdoc/>
        public async Task DelayAsync(TimeSpan time)
        {
            for (var watch = Stopwatch.StartNew(); watch.Elapsed < time;) await Task.Yield();
        }
    }
}
