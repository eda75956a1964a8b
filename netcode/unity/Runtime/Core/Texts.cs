#nullable enable
using System.Collections.Generic;

namespace Overtime
{
    /// <summary>The texts of the current connection by id, and how many fields of the newest state use each.</summary>
    internal sealed class Texts
    {
        private readonly Dictionary<uint, string> texts = new();
        private readonly Dictionary<uint, int> uses = new();

        /// <summary>An id that is in use has got another text, so rows that did not change need it too.</summary>
        public bool AreStale { get; set; }

        public string? this[int id] => texts.TryGetValue(unchecked((uint)id), out string? text) ? text : null;

        public void Define(uint id, string text)
        {
            AreStale |= uses.ContainsKey(id) && this[unchecked((int)id)] != text;
            texts[id] = text;
        }

        /// <summary>Starts over for a new connection, whose ids may differ.</summary>
        public void Clear()
        {
            texts.Clear();
            AreStale = true;
        }

        /// <summary>Adds 1 or -1 to the uses of an id.</summary>
        public void Count(int id, int change)
        {
            uint key = unchecked((uint)id);
            uses.TryGetValue(key, out int count);
            if (count + change == 0) uses.Remove(key);
            else uses[key] = count + change;
        }
    }
}
