#if UNITY_WEBGL && !UNITY_EDITOR
#nullable enable
using System.Runtime.InteropServices;
using System.Text;
using UnityEngine;

namespace Overtime
{
    /// <summary>The browser's localStorage, through Overtime.jslib.</summary>
    internal sealed class BrowserStorage : IPageStorage
    {
        private const string Library = "__Internal";

        public string Load(string key)
        {
            byte[] buffer = new byte[4 * Limits.Token];
            return Encoding.UTF8.GetString(buffer, 0, OvertimeLoad(Terminated(key), buffer, buffer.Length));
        }

        public void Save(string key, string value) => OvertimeSave(Terminated(key), Terminated(value));

        [RuntimeInitializeOnLoadMethod(RuntimeInitializeLoadType.SubsystemRegistration)]
        private static void Install() => TokenFile.Page = new BrowserStorage();

        private static byte[] Terminated(string text) => Encoding.UTF8.GetBytes(text + "\0");

        [DllImport(Library)] private static extern int OvertimeLoad(byte[] key, byte[] buffer, int size);
        [DllImport(Library)] private static extern void OvertimeSave(byte[] key, byte[] value);
    }
}
#endif
