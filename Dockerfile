# Container image of the server.
#
#   docker build -t tidemark .
#   docker run -p 127.0.0.1:8080:8080 -p 127.0.0.1:9092:9092 -v tidemark:/data tidemark \
#       local --host 0.0.0.0 --data /data --no-logins
#
# That server is for clients on this machine. For other machines, turn on logins as in docs/security.md, and add
# --advertise. That address must also work inside this container: the web page reads consumer groups there.
#
#   docker run -p 8080:8080 -p 9092:9092 -v tidemark:/data -v "$PWD/tls:/tls:ro" -e TIDEMARK_ADMIN_PASSWORD tidemark \
#       local --host 0.0.0.0 --data /data --advertise HOST:9092 --tls-cert /tls/server.pem --tls-key /tls/server.key

FROM eclipse-temurin:25-jdk AS build
WORKDIR /source
COPY . .
RUN ./mvnw -B package -DskipTests -pl cli -am \
    && mkdir /tidemark \
    && tar -xzf server/target/tidemark-*.tar.gz --strip-components=1 -C /tidemark

FROM eclipse-temurin:25-jre
COPY --from=build /tidemark /opt/tidemark
# Writes the class archive, with which the server starts faster.
RUN /opt/tidemark/tidemark local --help >/dev/null
RUN useradd --system tidemark && install -d -m 700 -o tidemark /data
USER tidemark
VOLUME /data
EXPOSE 8080 9092
ENTRYPOINT ["/opt/tidemark/tidemark"]
CMD ["local", "--host", "0.0.0.0", "--data", "/data"]
