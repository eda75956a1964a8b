# docker build -t mygame .
# docker run -p 8080:8080 -v mygame-data:/data mygame
FROM golang:1.27 AS build
WORKDIR /src
COPY . .
RUN go tool overtime build --release --out /out/mygame && mkdir /out/data

# The image has the server, the CA certificates for outgoing HTTPS, and nothing else.
FROM scratch
COPY --from=build /etc/ssl/certs/ca-certificates.crt /etc/ssl/certs/
COPY --from=build /out/mygame /usr/local/bin/mygame
COPY --from=build --chown=65532:65532 /out/data /data
USER 65532:65532

# The server listens on all interfaces at PORT, which hosting platforms override.
ENV PORT=8080 OVERTIME_DATA=/data
EXPOSE 8080
HEALTHCHECK --interval=10s --timeout=5s CMD ["/usr/local/bin/mygame", "health"]
ENTRYPOINT ["/usr/local/bin/mygame"]
CMD ["serve"]
