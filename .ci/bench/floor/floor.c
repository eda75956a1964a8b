// The least that any server must do for its players: it reads what each sends, and at every tick writes a frame that is ready to each.
// floor HZ BYTES prints its port on loopback, and ends with its standard input.
#include <arpa/inet.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <sys/timerfd.h>
#include <unistd.h>

enum { MOST = 4096 };
static int poller, players[MOST], count;
static char frame[65536], input[65536];

static void watch(int fd) {
	struct epoll_event e = {.events = EPOLLIN, .data.fd = fd};
	epoll_ctl(poller, EPOLL_CTL_ADD, fd, &e);
}

static void meet(int listener) {
	int fd = accept(listener, 0, 0), on = 1;
	if (fd < 0) return;
	if (count == MOST) {
		close(fd);
		return;
	}
	setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
	players[count++] = fd;
	watch(fd);
}

static void leave(int fd) {
	for (int i = 0; i < count; i++)
		if (players[i] == fd) players[i] = players[--count];
	close(fd);
}

int main(int argc, char **argv) {
	if (argc != 3) return 2;
	long hz = atol(argv[1]), bytes = atol(argv[2]), ticks;
	struct sockaddr_in at = {.sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
	socklen_t size = sizeof at;
	int listener = socket(AF_INET, SOCK_STREAM, 0), clock = timerfd_create(CLOCK_MONOTONIC, 0);
	if (hz < 1 || bytes < 1 || bytes > (long)sizeof frame || bind(listener, (void *)&at, size) || listen(listener, 1024)) return 1;
	getsockname(listener, (void *)&at, &size);
	printf("%d\n", ntohs(at.sin_port));
	fflush(stdout);
	struct itimerspec every = {{0, 1000000000 / hz}, {0, 1000000000 / hz}};
	timerfd_settime(clock, 0, &every, 0);
	poller = epoll_create1(0);
	watch(STDIN_FILENO);
	watch(listener);
	watch(clock);
	for (;;) {
		struct epoll_event events[256];
		int n = epoll_wait(poller, events, 256, -1);
		for (int i = 0; i < n; i++) {
			int fd = events[i].data.fd;
			if (fd == STDIN_FILENO) return 0;
			if (fd == listener) {
				meet(fd);
			} else if (fd != clock) {
				if (read(fd, input, sizeof input) <= 0) leave(fd);
			} else if (read(fd, &ticks, sizeof ticks) == sizeof ticks) {
				for (int p = 0; p < count; p++)
					if (send(players[p], frame, bytes, MSG_DONTWAIT | MSG_NOSIGNAL) < 0) continue;
			}
		}
	}
}
