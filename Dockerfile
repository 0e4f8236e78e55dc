# Container image of the server.
#
#   docker build -t tidemark .
#   docker run -p 8080:8080 -p 9092:9092 -v tidemark:/data tidemark
#
# Without a certificate, everybody who can reach the ports can read and write all data; see docs/security.md.
# The server tells Kafka clients to connect to 127.0.0.1:9092, so they must run on the machine that publishes the port. For
# clients on other machines or in other containers, add --advertise. The address must also work inside this container: the
# web page reads consumer groups there.
#
#   docker run -p 8080:8080 -p 9092:9092 -v tidemark:/data tidemark \
#       local --host 0.0.0.0 --data /data --advertise HOST:9092

FROM eclipse-temurin:25-jdk AS build
WORKDIR /source
COPY . .
RUN ./mvnw -B package -DskipTests -pl cli -am \
    && mkdir /tidemark \
    && tar -xzf server/target/tidemark-*.tar.gz --strip-components=1 -C /tidemark

FROM eclipse-temurin:25-jre
COPY --from=build /tidemark /opt/tidemark
RUN useradd --system tidemark && install -d -o tidemark /data
USER tidemark
VOLUME /data
EXPOSE 8080 9092
ENTRYPOINT ["/opt/tidemark/tidemark"]
CMD ["local", "--host", "0.0.0.0", "--data", "/data"]
