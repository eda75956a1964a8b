#nullable enable
using System;
using System.Runtime.InteropServices;
using System.Text;
using System.Threading;

namespace Overtime
{
    /// <summary>An instance of a game's prediction module, with its own memory. It belongs to one thread.</summary>
    internal sealed class RulesModule : IDisposable
    {
        // The steps, and the layout of an instance; see cmd/overtime/internal/translate/ir.
        private const int Allocate = 0, Initialize = 1, Room = 2, Answer = 3;
        private const int TrapAt = 8, LoggedAt = 16, AnswerAt = 24, LogAt = 512, InstanceSize = 2560;

        private const int Starting = 0, Running = 1, Ended = 2;

        private readonly RulesLibrary library;
        private int phase; // while it is Starting, the instance belongs to the thread that starts it
        private IntPtr instance;
        private int[] answer = Array.Empty<int>();
        private volatile string? failure;

        private RulesModule(RulesLibrary library) => this.library = library;

        // Also runs when the Unity editor reloads its scripts.
        ~RulesModule() => Free();

        /// <summary>Whether the instance has started, and has not ended.</summary>
        internal bool Ready => Volatile.Read(ref phase) == Running;

        /// <summary>Why the instance has ended by itself, or null.</summary>
        internal string? Failure => failure;

        private IntPtr Memory => Marshal.ReadIntPtr(instance);

        /// <summary>Has a game's library compiled in the background, so that instances are ready sooner.</summary>
        internal static void Prepare(string game) => Open(game)?.Dispose();

        /// <summary>Starts an instance in the background. Returns null if the game has no library.</summary>
        internal static RulesModule? Open(string game)
        {
            if (RulesLibrary.Find(game) is not { } library) return null;
            var module = new RulesModule(library);
            RulesLibrary.InBackground(module.Start);
            return module;
        }

        /// <summary>
        /// Passes the first words of a request. The answer is valid until the next call, and is empty unless the
        /// instance is still ready.
        /// </summary>
        internal ReadOnlySpan<int> Exchange(int[] request, int count)
        {
            if (!Ready) return default;
            if (Run(Room, count, out int at))
            {
                Marshal.Copy(request, 0, Memory + at, count);
                if (Run(Answer, 0, out int words))
                {
                    if (answer.Length < words) answer = new int[words + words / 2];
                    Marshal.Copy(Memory + Marshal.ReadInt32(instance, AnswerAt), answer, 0, words);
                    return new ReadOnlySpan<int>(answer, 0, words);
                }
            }
            Dispose();
            return default;
        }

        public void Dispose()
        {
            if (Interlocked.Exchange(ref phase, Ended) != Running) return;
            Free();
            GC.SuppressFinalize(this);
        }

        private void Start()
        {
            try
            {
                library.Load();
                var zeros = new byte[InstanceSize];
                instance = Marshal.AllocHGlobal(InstanceSize);
                Marshal.Copy(zeros, 0, instance, InstanceSize);
                Marshal.WriteIntPtr(instance, Marshal.AllocHGlobal(1));
                if (Run(Allocate, 0, out _))
                {
                    Marshal.Copy(library.Image, 0, Memory, library.Image.Length);
                    Run(Initialize, 0, out _);
                }
            }
            catch (Exception e) // it would end the process
            {
                failure = "the library cannot be loaded: " + e.Message;
            }
            if (failure != null || Interlocked.CompareExchange(ref phase, Running, Starting) != Starting) Free();
        }

        private bool Run(int step, int words, out int result)
        {
            try
            {
                result = library.Enter(instance, step, words);
            }
            catch (OutOfMemoryException)
            {
                (result, failure) = (0, "out of memory");
                return false;
            }
            int trap = Marshal.ReadInt32(instance, TrapAt);
            if (trap == 0) return true;
            var log = new byte[Marshal.ReadInt32(instance, LoggedAt)];
            Marshal.Copy(instance + LogAt, log, 0, log.Length);
            failure = (library.Traps[trap] + "\n" + Encoding.UTF8.GetString(log)).TrimEnd();
            return false;
        }

        private void Free()
        {
            if (instance == IntPtr.Zero) return;
            Marshal.FreeHGlobal(Memory);
            Marshal.FreeHGlobal(instance);
            instance = IntPtr.Zero;
        }
    }
}
