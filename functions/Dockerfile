# Container image of the functions, for regions or setups without SnapStart. It starts faster with a cache of loaded and
# linked classes. The module in infra/ deploys the zip with SnapStart instead, which starts even faster.
# docs/internals/inner-costs.md has the startup times without a snapshot.
#
#   ./mvnw -B verify -DskipTests -pl functions -am
#   docker build -t tidemark-functions functions

# Packs all classes into jars, because the cache ignores classes in directories. Writes the class path to a file, because
# the cache only works with exactly the same one.
FROM public.ecr.aws/amazoncorretto/amazoncorretto:25 AS package
COPY target/runtime-interface/aws-lambda-java-runtime-interface-client-*.jar /var/task/lib/
COPY target/runtime-interface/aws-lambda-java-serialization-*.jar /var/task/lib/
COPY target/function.zip /package/
WORKDIR /package
RUN jar --extract --file function.zip && rm function.zip && mv lib/*.jar /var/task/lib/ && rmdir lib
# The old manifest contains the class path of the zip.
RUN rm META-INF/MANIFEST.MF && jar --create --file /var/task/lib/functions.jar .
RUN printf '%s\n' -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:MaxRAMPercentage=75 --enable-native-access=ALL-UNNAMED \
        "-cp $(printf '%s:' /var/task/lib/*.jar)" > /var/task/java.options

# Java 25 is the first version that creates a cache with linked classes in one run. The cache must be created by the same
# JVM that uses it, so this happens here and not in the first stage.
FROM public.ecr.aws/lambda/java:25
COPY --from=package /var/task /var/task
# Starts a function to record its classes. The run ends with an error when it asks for its first event, because there is no
# Lambda API. The heap limit ensures compressed pointers as on Lambda, also on a machine with much memory.
RUN AWS_LAMBDA_RUNTIME_API=127.0.0.1:9 AWS_REGION=us-east-1 AWS_ACCESS_KEY_ID=none AWS_SECRET_ACCESS_KEY=none \
    QUARKUS_LAMBDA_HANDLER=produce TIDEMARK_STORE=aws TIDEMARK_TABLE=none TIDEMARK_BUCKET=none \
    /var/lang/bin/java @/var/task/java.options -Xmx1g -XX:AOTCacheOutput=/var/task/function.aot \
        com.amazonaws.services.lambda.runtime.api.client.AWSLambda \
        io.quarkus.amazon.lambda.runtime.QuarkusStreamHandler::handleRequest; \
    test -s /var/task/function.aot

ENTRYPOINT ["/var/lang/bin/java", "@/var/task/java.options", "-XX:AOTCache=/var/task/function.aot", "com.amazonaws.services.lambda.runtime.api.client.AWSLambda"]
CMD ["io.quarkus.amazon.lambda.runtime.QuarkusStreamHandler::handleRequest"]
