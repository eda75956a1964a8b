#nullable enable
using System;
using System.Collections.Generic;
using System.IO;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Text;
using System.Threading;
using System.Threading.Tasks;

namespace Overtime
{
    /// <summary>A game's logic as the library that "overtime client" writes. Any thread may use it.</summary>
    internal sealed class RulesLibrary
    {
        internal delegate int Entry(IntPtr instance, int step, int words);

        private static readonly Dictionary<string, RulesLibrary> Found = new();

        private readonly Type code;
        private readonly object gate = new();
        private bool loaded;

        private RulesLibrary(Type code) => this.code = code;

        // Load sets these three.
        internal Entry Enter { get; private set; } = null!;
        internal byte[] Image { get; private set; } = null!;
        internal string[] Traps { get; private set; } = null!;

#if UNITY_ANDROID
        private static bool IsArm32 => IntPtr.Size == 4;
#else
        private static bool IsArm32 => IntPtr.Size == 4 && RuntimeInformation.ProcessArchitecture == Architecture.Arm;
#endif

        /// <summary>Returns the library of a game, or null if the program has none that this client can use.</summary>
        internal static RulesLibrary? Find(string game)
        {
            foreach (char c in game) // the name comes from the server
            {
                if (c is not (>= 'a' and <= 'z' or >= '0' and <= '9' or '-')) return null;
            }
            lock (Found)
            {
                if (Found.TryGetValue(game, out var library)) return library;
                var code = FindClass("Overtime.Rules." + game, "OvertimeRules1");
                return code == null ? null : Found[game] = new RulesLibrary(code);
            }
        }

        private static Type? FindClass(string assembly, string name)
        {
            try
            {
                return Type.GetType(name + ", " + assembly, false) ?? Array.Find(
                    AppDomain.CurrentDomain.GetAssemblies(),
                    a => a.FullName?.StartsWith(assembly + ",", StringComparison.Ordinal) == true)?.GetType(name);
            }
            catch (Exception e) when (e is IOException or BadImageFormatException or ArgumentException)
            {
                return null;
            }
        }

        /// <summary>Runs work on a new thread. A browser has neither threads nor a JIT, so there it runs now.</summary>
        internal static void InBackground(ThreadStart work)
        {
#if UNITY_WEBGL && !UNITY_EDITOR
            work();
#else
            try
            {
                new Thread(work, 4 << 20) { IsBackground = true, Name = "Overtime rules" }.Start();
            }
            catch (NotSupportedException)
            {
                work();
            }
#endif
        }

        /// <summary>Reads the library and has all of it compiled, which takes seconds the first time.</summary>
        internal void Load()
        {
            lock (gate)
            {
                if (loaded) return;
                // The library makes unaligned 64-bit accesses, which can end the process there.
                if (IsArm32) throw new PlatformNotSupportedException("it does not run on 32-bit ARM");
                Enter = (Entry)Delegate.CreateDelegate(typeof(Entry), code.GetMethod("Enter")!);
                Image = Resource("image");
                Traps = Encoding.UTF8.GetString(Resource("traps")).Split('\n');
#if !ENABLE_IL2CPP
                if (RuntimeFeature.IsDynamicCodeCompiled) Compile();
#endif
                loaded = true;
            }
        }

        private byte[] Resource(string name)
        {
            using var reader = new BinaryReader(code.Assembly.GetManifestResourceStream(name)!);
            return reader.ReadBytes((int)reader.BaseStream.Length);
        }

        // Uses half of the cores, and leaves the others to the game.
        private void Compile()
        {
            var options = new ParallelOptions { MaxDegreeOfParallelism = Math.Max(1, Environment.ProcessorCount / 2) };
            Parallel.ForEach(code.GetMethods(BindingFlags.Public | BindingFlags.Static), options, method =>
            {
                RuntimeHelpers.PrepareMethod(method.MethodHandle); // which Mono ignores
                _ = method.MethodHandle.GetFunctionPointer();
            });
        }
    }
}
