#nullable enable
using System;
using System.Collections.Generic;
using System.Linq;
using System.Text.RegularExpressions;

namespace Overtime
{
    /// <summary>The nodes that have had the player's recent matches, and their standbys. Thread-safe.</summary>
    internal sealed class MatchNodes
    {
        private const int MaxNodes = 16; // beyond, the oldest is forgotten
        private const int CodeLength = 6; // of a room's code, which may stand for its id

        private readonly List<(string Match, Uri Address)> nodes = new(); // the newest first

        /// <summary>Remembers the node at a WebSocket address.</summary>
        public void Note(string match, string url)
        {
            if (match.Length == 0 || !Link.IsAddress(url)) return;
            string play = new Uri(url).GetLeftPart(UriPartial.Path);
            var node = (match, new Uri("http" + Regex.Replace(play[2..], "(/v1/play)?/*$", "") + "/"));
            lock (nodes)
            {
                nodes.Remove(node);
                nodes.Insert(0, node);
                if (nodes.Count > MaxNodes) nodes.RemoveAt(MaxNodes);
            }
        }

        /// <summary>A room's id begins with its code.</summary>
        private static bool IsRoom(string match, string code) =>
            code.Length == CodeLength && match.StartsWith("r" + code, StringComparison.OrdinalIgnoreCase);

        /// <summary>Returns a match's other nodes. A token for an HTTPS server is never sent without TLS.</summary>
        public Uri[] Beside(Uri first, string match)
        {
            lock (nodes)
            {
                return nodes.Where(n => n.Match == match || IsRoom(n.Match, match)).Select(n => n.Address)
                    .Where(a => a != first && (a.Scheme == "https" || first.Scheme == "http")).ToArray();
            }
        }
    }
}
