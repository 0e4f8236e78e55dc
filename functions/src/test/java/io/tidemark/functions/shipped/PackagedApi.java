package io.tidemark.functions.shipped;

import io.tidemark.api.http.StrictJsonMapper;
import io.tidemark.api.route.HttpLambdaFunction;
import io.tidemark.api.route.RouteTable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Serves the routes of one function of the deployment package on a local port, until standard input ends. The system tests
 * run this as a process, because they cannot have this module's libraries.
 */
public final class PackagedApi {
    private PackagedApi() {}

    /**
     * Starts the function with the environment of this process, and prints the URL as a server does.
     *
     * @param arguments the build directory of this module, and the name of an {@link HttpLambdaFunction}
     */
    public static void main(String[] arguments) throws IOException {
        HttpLambdaFunction served = HttpLambdaFunction.valueOf(arguments[1]);
        Map<String, String> environment = new HashMap<>(System.getenv());
        environment.put("QUARKUS_LAMBDA_HANDLER", served.handlerName());
        Map<String, String> routes = RouteTable.ON_LAMBDA.stream()
                .filter(route -> route.function().equals(Optional.of(served)))
                .collect(Collectors.toMap(
                        route -> route.method() + " " + route.path().text(), route -> served.handlerName()));
        DeploymentPackage shipped = DeploymentPackage.unpack(Path.of(arguments[0]), "served");
        try (PackagedFunction function = PackagedFunction.start(shipped, PackagedFunction.HANDLER, environment);
                TerraformApiGateway gateway = new TerraformApiGateway(
                        routes,
                        (name, event) ->
                                StrictJsonMapper.read(function.invoke(event).body()))) {
            if (!function.started().succeeded()) {
                throw new IOException("The function has not started: " + function.lines());
            }
            System.out.println("Tidemark is ready at " + gateway.url());
            System.in.transferTo(OutputStream.nullOutputStream());
        }
    }
}
