#nullable enable
using System;
using System.Collections.Generic;
using System.IO;

namespace Overtime
{
    /// <summary>A browser's localStorage.</summary>
    internal interface IPageStorage
    {
        /// <summary>Returns an empty text if the key is missing or storage is blocked.</summary>
        string Load(string key);

        /// <summary>Removes the key instead if storage is full.</summary>
        void Save(string key, string value);
    }

    /// <summary>The stored tokens of one profile for one server: the guest's and the account's, one per line.</summary>
    internal sealed class TokenFile
    {
        private const int MaxInstances = 16;
        private const string LineSuffix = ".line"; // the place in line is apart: earlier builds read only two lines

        // By folder. The files stay open until the process ends; the system also frees them after a crash.
        private static readonly Dictionary<string, (int Number, FileStream? Lock)> Instances = new();

        private readonly string path, key;

        public TokenFile(string folder, Uri server, string profile, bool perInstance)
        {
            folder = Directory.CreateDirectory(Path.Combine(folder, "overtime")).FullName;
            int instance = 1;
            lock (Instances)
            {
                if (perInstance && !Instances.ContainsKey(folder)) Instances[folder] = ClaimInstance(folder);
                if (perInstance) instance = Instances[folder].Number;
            }
            ulong hash = 14695981039346656037; // FNV-1a
            foreach (char c in $"{server.AbsoluteUri}\n{profile}") hash = unchecked((hash ^ c) * 1099511628211);
            path = Path.Combine(folder, $"{hash:x16}-{instance}.txt");
            key = $"overtime.profile.{hash:x16}";
        }

        /// <summary>
        /// Set in a web build, where it takes precedence over the file: Unity ties files to the page's address, which
        /// portals change with every upload.
        /// </summary>
        public static IPageStorage? Page { get; set; }

        /// <summary>Locks the lowest number, from 1, that no running instance of the program has.</summary>
        public static (int Number, FileStream? Lock) ClaimInstance(string folder)
        {
            for (int number = 1; number <= MaxInstances; number++)
            {
                FileStream? file = null;
                try
                {
                    string name = Path.Combine(folder, $"instance-{number}.lock");
                    file = new FileStream(name, FileMode.OpenOrCreate, FileAccess.Write, FileShare.None);
                    file.Lock(0, 1); // on Unix, Mono and IL2CPP apply FileShare only within the process
                    return (number, file);
                }
                catch (PlatformNotSupportedException) when (file != null)
                {
                    return (number, file); // .NET on macOS, where FileShare is enough
                }
                catch (IOException)
                {
                    file?.Dispose(); // another instance has it
                }
            }
            return (1, null);
        }

        /// <summary>Returns the tokens, or null if none are stored.</summary>
        public (string Guest, string Account)? Load()
        {
            if (Page?.Load(key).Split('\n') is { Length: 2 } kept) return (kept[0], kept[1]);
            if (!File.Exists(path) || File.ReadAllLines(path) is not { Length: 2 } lines) return null;
            Page?.Save(key, $"{lines[0]}\n{lines[1]}");
            return (lines[0], lines[1]);
        }

        public void Save(string guest, string account)
        {
            Page?.Save(key, $"{guest}\n{account}");
            Replace(path, $"{guest}\n{account}\n");
        }

        /// <summary>Returns the dated token of the place in line, or an empty text.</summary>
        public string LoadLine() =>
            Page?.Load(key + LineSuffix) ?? (File.Exists(path + LineSuffix) ? File.ReadAllText(path + LineSuffix) : "");

        public void SaveLine(string token)
        {
            try
            {
                if (Page != null) Page.Save(key + LineSuffix, token);
                else Replace(path + LineSuffix, token);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                // The place then lasts as long as the program runs. That is no reason to end the wait.
            }
        }

        private static void Replace(string file, string text)
        {
            lock (Instances)
            {
                File.WriteAllText(file + ".new", text);
                if (File.Exists(file)) File.Replace(file + ".new", file, null);
                else File.Move(file + ".new", file);
            }
        }
    }
}
