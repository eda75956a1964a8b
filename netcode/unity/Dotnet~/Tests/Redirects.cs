using System;
using Overtime;

/// <summary>Tests how UnityHttp follows redirects. It sends nothing.</summary>
internal static class Redirects
{
    public static void Run(Action<bool, string> check)
    {
        foreach (var (from, status, location, want) in new (string, int, string?, string)[]
        {
            ("https://a.test/x", 307, "/y", "POST https://a.test/y {} token"),
            ("https://a.test/x", 302, "y", "GET https://a.test/y  token"),
            ("http://a.test/x", 308, "https://a.test/x", "POST https://a.test/x {} token"),
            ("https://a.test/x", 307, "//b.test/x", "POST https://b.test/x {} "),
            ("https://a.test/x", 303, "https://sub.a.test/", "GET https://sub.a.test/  "),
            ("https://a.test/x", 307, "https://a.test:444/", "POST https://a.test:444/ {} "),
            ("https://a.test/x", 307, "http://a.test/x", ""),
            ("http://a.test/x", 302, "file:///x", ""),
            ("https://a.test/x", 302, null, ""),
            ("https://a.test/x", 201, "/y", ""),
        })
        {
            HttpHop? next = new HttpHop("POST", new Uri(from), "{}", "token").Follow(status, location);
            string got = next == null ? "" : $"{next.Method} {next.Url} {next.Json} {next.Bearer}";
            check(got == want, $"status {status} from {from} to {location}: {got}");
        }
        int hops = 0;
        for (HttpHop? hop = new("GET", new Uri("https://a.test/"), null, ""); hop != null && hops < 99; hops++)
            hop = hop.Follow(302, "/");
        check(hops == 11, "a loop of redirects ends");
    }
}
