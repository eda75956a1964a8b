# docker build -t mygame .
# docker run -p 8080:8080 -v mygame-data:/data mygame
# Both stages need the same major version of Node.js. The first has the compilers that install scripts may call.
FROM node:26 AS build
WORKDIR /src
COPY . .
RUN npm install && npm run build

# The image has Node.js and the folder dist, which includes the overtime command.
FROM node:26-slim
# The slim image has no CA certificates for the server's outgoing HTTPS, but Node.js has them.
RUN mkdir -p /etc/ssl/certs /data && chown node:node /data \
 && node -p "tls.rootCertificates.join('\n')" > /etc/ssl/certs/ca-certificates.crt
WORKDIR /game
COPY --from=build /src/dist .
USER node

# The server listens on all interfaces at PORT, which hosting platforms override.
ENV PATH=/game:$PATH PORT=8080 OVERTIME_DATA=/data
EXPOSE 8080
HEALTHCHECK --interval=10s --timeout=5s CMD ["/game/overtime", "health"]
ENTRYPOINT ["/game/overtime"]
CMD ["serve"]
