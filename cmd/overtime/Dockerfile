# docker build -f cmd/overtime/Dockerfile -t overtime .
FROM golang:1.27 AS build
WORKDIR /src
COPY go.mod go.sum ./
RUN go mod download
COPY . .
ARG VERSION=dev
RUN CGO_ENABLED=0 go build -trimpath -ldflags "-s -w -X main.built=$VERSION" -o /overtime ./cmd/overtime \
 && /overtime page --out /rules ./game/arena ./game/tag \
 && mkdir /data

# A static binary, its prediction modules and the CA certificates for outgoing HTTPS. No shell, and no root.
FROM scratch
COPY --from=build /etc/ssl/certs/ca-certificates.crt /etc/ssl/certs/
COPY --from=build /overtime /overtime
COPY --from=build /rules /rules
COPY --from=build --chown=65532:65532 /data /data
USER 65532:65532
ENV OVERTIME_LISTEN=0.0.0.0:8080 OVERTIME_ADMIN=127.0.0.1:8081 OVERTIME_DATA=/data
EXPOSE 8080 7946/tcp 7946/udp 7947
HEALTHCHECK --interval=10s --timeout=5s CMD ["/overtime", "health"]
ENTRYPOINT ["/overtime"]
CMD ["serve"]
