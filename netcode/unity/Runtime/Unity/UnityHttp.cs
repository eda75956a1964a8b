#nullable enable
using System;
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
        public Task<(int Status, string Body)> SendAsync(Uri url, string? json, string bearerToken)
        {
            var request = new UnityWebRequest(url, json == null ? "GET" : "POST")
            {
                downloadHandler = new DownloadHandlerBuffer(),
                timeout = 10,
            };
            if (json != null)
            {
                request.uploadHandler = new UploadHandlerRaw(Encoding.UTF8.GetBytes(json));
                request.SetRequestHeader("Content-Type", "application/json");
            }
            if (bearerToken.Length > 0) request.SetRequestHeader("Authorization", "Bearer " + bearerToken);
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
    }
}
