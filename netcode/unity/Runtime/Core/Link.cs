#nullable enable
using System;

namespace Overtime
{
    /// <summary>One address of the match, with the socket to it if there is one. Times are in seconds.</summary>
    internal sealed class Link
    {
        public readonly string Url;
        public ISocket? Socket;
        public double Due;       // without a socket: when to dial; with one: when to give up waiting for the welcome
        public double? GreetAt;  // if it has opened beside a silent connection: when it takes that one's place
        public int Failures;
        public bool Greeted;     // the hello is sent
        public bool DeniesMatch; // its last answer was that the match is unknown
        public bool IsGone; // it has not responded, after the cluster said that the match does not run

        /// <summary>Its last answer, if that was that it does not let the player in for now.</summary>
        public (int Code, string Text)? Refusal;

        /// <summary>The seat in another match that the server has named in its bye.</summary>
        public Place? Onward;

        private int byeCode;
        private string byeReason = "", moveUrl = "";

        public Link(string url, double due) => (Url, Due) = (url, due);

        public static bool IsAddress(string url) =>
            Uri.TryCreate(url, UriKind.Absolute, out Uri? uri) && uri.Scheme is "ws" or "wss";

        /// <summary>Remembers what a server says before it closes the connection.</summary>
        public void Note(in Table message)
        {
            if (message.Has(Slot.Move)) moveUrl = message.Child(Slot.Move).Text(0);
            if (!message.Has(Slot.Bye)) return;
            Table bye = message.Child(Slot.Bye);
            (byeCode, byeReason) = (bye.U16(0), bye.Text(1));
            if (bye.Text(2).Length > 0 && bye.Text(4).Length > 0)
                Onward = new Place(Url, bye.Text(4)) { MatchId = bye.Text(2), Game = bye.Text(3) };
        }

        /// <summary>Closes the socket and returns why it has ended. For a move, the text is the new address.</summary>
        public (int Code, string Text) Close()
        {
            bool closed = Socket?.State == SocketState.Closed;
            int code = byeCode != 0 ? byeCode : closed ? Socket!.CloseCode : CloseCode.None;
            string text = byeReason.Length > 0 ? byeReason : closed ? Socket!.CloseReason : "";
            if (code == CloseCode.Moved && moveUrl.Length > 0) text = moveUrl;
            Socket?.Dispose();
            GreetAt = null;
            (Socket, Greeted, Onward, byeCode, byeReason, moveUrl) = (null, false, null, 0, "", "");
            return (code is CloseCode.Normal or 1005 or 1006 ? CloseCode.None : code, text);
        }
    }
}
