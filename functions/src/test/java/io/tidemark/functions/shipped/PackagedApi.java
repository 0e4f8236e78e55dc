package io.tidemark.functions.shipped;

import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.api.route.HttpLambdaFunction;
import io.tidemark.api.route.RouteTable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Serves the routes of some functions of the deployment package on a local port, until standard input ends. The system tests
 * run this as a process, because they cannot have this module's libraries.
 */
public final class PackagedApi {
    private PackagedApi() {}

    /**
     * Starts the functions with the environment of this process, and prints the URL as a server does.
     *
     * @param arguments the build directory of this module, and the names of some {@link HttpLambdaFunction}s
     */
    public static void main(String[] arguments) throws IOException {
        DeploymentPackage shipped = DeploymentPackage.unpack(Path.of(arguments[0]));
        Map<String, String> routes = new ConcurrentHashMap<>();
        Map<String, PackagedFunction> functions = new ConcurrentHashMap<>();
        try (TerraformApiGateway gateway = new TerraformApiGateway(
                routes,
                (name, event) -> StrictJsonMapper.read(Objects.requireNonNull(functions.get(name))
                        .invoke(event)
                        .body()))) {
            for (String name : List.of(arguments).subList(1, arguments.length)) {
                HttpLambdaFunction served = HttpLambdaFunction.valueOf(name);
                functions.put(served.handlerName(), start(shipped, served));
                RouteTable.ON_LAMBDA.stream()
                        .filter(route -> route.function().equals(Optional.of(served)))
                        .forEach(route ->
                                routes.put(route.method() + " " + route.path().deployed(), served.handlerName()));
            }
            for (PackagedFunction function : functions.values()) {
                if (!function.started().succeeded()) {
                    throw new IOException("The function has not started: " + function.lines());
                }
            }
            System.out.println("Tidemark is ready at " + gateway.url());
            System.in.transferTo(OutputStream.nullOutputStream());
        } finally {
            functions.values().forEach(PackagedFunction::close);
        }
    }

    private static PackagedFunction start(DeploymentPackage shipped, HttpLambdaFunction served) throws IOException {
        Map<String, String> environment = new HashMap<>(System.getenv());
        environment.put("QUARKUS_LAMBDA_HANDLER", served.handlerName());
        return PackagedFunction.start(shipped, PackagedFunction.HANDLER, environment);
    }
}
