# docker build -t mygame .
# docker run -p 8080:8080 -v mygame-data:/data mygame
FROM golang:1.27 AS source
WORKDIR /src
COPY . .
ENV CGO_ENABLED=0
# The next stage has no Go, so this one brings Overtime's client and the generated types up to date.
RUN go tool overtime client npm web

FROM node:26 AS web
WORKDIR /src/web
COPY --from=source /src/web .
RUN npm install && npm run build

FROM source AS build
COPY --from=web /src/page page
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
