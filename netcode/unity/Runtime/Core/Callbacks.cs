#nullable enable
using System;
using System.Runtime.ExceptionServices;

namespace Overtime
{
    /// <summary>Calls the game's code, so that an exception there cannot interrupt the client halfway.</summary>
    internal sealed class Callbacks
    {
        private readonly Action<Exception>? report;
        private ExceptionDispatchInfo? first;

        public Callbacks(Action<Exception>? report) => this.report = report;

        public void Raise<T>(Action<T>? handler, T argument)
        {
            try
            {
                handler?.Invoke(argument);
            }
            catch (Exception e)
            {
                Caught(e);
            }
        }

        public Controls Read(Func<Controls>? controls)
        {
            try
            {
                return controls?.Invoke() ?? default;
            }
            catch (Exception e)
            {
                Caught(e);
                return default;
            }
        }

        public void Caught(Exception e)
        {
            if (report != null) report(e);
            else first ??= ExceptionDispatchInfo.Capture(e);
        }

        public void ThrowFirst()
        {
            ExceptionDispatchInfo? pending = first;
            first = null;
            pending?.Throw();
        }
    }
}
