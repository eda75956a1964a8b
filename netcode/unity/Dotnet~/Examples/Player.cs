// Rooms, options, the line, sign-in, leaderboards and reports, as the manual shows them.

#nullable enable
using System;
using System.Threading;
using System.Threading.Tasks;
using Overtime;

public static class Player
{
    public static async Task<Match> PlayWithFriendsAsync(string url, string code = "")
    {
        var server = new Server(url); // in Unity: new Server(url, new UnityHttp())
        Place place = await (code != "" ? server.JoinCodeAsync(code) : server.CreateRoomAsync());
        Console.WriteLine($"Room code: {place.Code}");
        return new Match(place); // poll it in every frame; in Unity: gameObject.Connect(place)
    }

    public static async Task<Match> PlayInTeamsAsync(Server server, string color)
    {
        server.PlayerOptions = JsonValue.FromMembers(("color", JsonValue.From(color))).ToString();
        var wish = new EnterOptions { Game = "club", Settings = "{\"mode\":\"teams\"}" };
        return new Match(await server.EnterWithAsync(wish));
    }

    public static async Task ShowWaitingRoomsAsync(Server server)
    {
        var filter = new RoomFilter { Listing = "{\"phase\":\"lobby\"}", Settings = "{\"mode\":\"teams\"}" };
        foreach (Room room in (await server.ListRoomsAsync(filter)).Rooms)
        {
            bool locked = room.Listing != "" && JsonValue.Parse(room.Listing)["locked"].IsTrue;
            Console.WriteLine(room.Code + (locked ? " needs a password" : " is open"));
        }
    }

    public static async Task<Match> PlayWhenThereIsRoomAsync(Server server, CancellationToken cancel)
    {
        var options = new EnterOptions { OnStatus = status => Console.WriteLine(status.Summary) };
        return new Match(await server.EnterWithAsync(options, cancel));
    }

    public static async Task SignInAsync(Server server, string idToken)
    {
        try
        {
            Account account = await server.SignInAsync("google", idToken);
            Console.WriteLine($"Signed in as {account.Name}.");
            if (account.KeptProgress) Console.WriteLine("Your progress as a guest now belongs to this account.");
        }
        catch (ServerException e)
        {
            Console.WriteLine(e.Message);
        }
    }

    public static async Task ShowBoardAsync(Server server, string name)
    {
        try
        {
            Board top = await server.GetBoardAsync(name, limit: 10);
            foreach (BoardEntry entry in top.Entries) Console.WriteLine($"{entry.Rank}. {entry.Name}: {entry.Points}");
            if (top.Me == null) return; // the player has no score yet

            Board nearby = await server.GetBoardAroundAsync(name, limit: 5);
            foreach (BoardEntry entry in nearby.Entries) Console.WriteLine($"Near you: {entry.Name}: {entry.Points}");
        }
        catch (ServerException e)
        {
            Console.WriteLine(e.Message);
        }
    }

    public static async Task ShowRatingAsync(Server server, string matchId)
    {
        try
        {
            RatingChange rating = await server.GetRatingAsync(matchId);
            Console.WriteLine(rating.IsRated ? $"Rating: from {rating.Before:0} to {rating.After:0}" : rating.Text);
        }
        catch (ServerException e)
        {
            Console.WriteLine(e.Message);
        }
    }

    public static async Task ReportAsync(Server server, string matchId, Member suspect, string text)
    {
        try
        {
            await server.ReportAsync(matchId, suspect.Number, "cheating", text);
            Console.WriteLine($"You have reported {suspect.Name}.");
        }
        catch (ServerException e)
        {
            Console.WriteLine(e.Message);
        }
    }
}
