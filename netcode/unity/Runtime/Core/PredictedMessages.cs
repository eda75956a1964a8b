#nullable enable
using System;
using System.Collections.Generic;
using System.Threading.Tasks;

namespace Overtime
{
    /// <summary>
    /// The predicted messages that the server has not sent yet, by the module's handles. The module bounds them.
    /// </summary>
    internal sealed class PredictedMessages
    {
        private readonly Dictionary<int, TaskCompletionSource<bool>> open = new();
        private readonly Queue<(string, Task<bool>)> fresh = new();
        private readonly Queue<(TaskCompletionSource<bool> Task, bool IsConfirmed)> settled = new();

        public event Action<(string Envelope, Task<bool> Confirmed)>? Predicted;

        public bool HasOpen => open.Count > 0;

        public void Add(int handle, string envelope) => fresh.Enqueue((envelope, (open[handle] = new()).Task));

        /// <summary>Returns false if no such message is open.</summary>
        public bool Settle(int handle, bool isConfirmed)
        {
            if (!open.Remove(handle, out var task)) return false;
            settled.Enqueue((task, isConfirmed));
            return true;
        }

        public void WithdrawAll()
        {
            foreach (var task in open.Values) settled.Enqueue((task, false));
            open.Clear();
            fresh.Clear();
        }

        /// <summary>Tells the game what the other methods have noted.</summary>
        public void Raise(Callbacks callbacks)
        {
            while (settled.TryDequeue(out var outcome)) outcome.Task.SetResult(outcome.IsConfirmed);
            while (fresh.TryDequeue(out var message)) callbacks.Raise(Predicted, message);
        }
    }
}
