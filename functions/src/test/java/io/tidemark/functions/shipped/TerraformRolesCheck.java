package io.tidemark.functions.shipped;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.tidemark.functions.SnapStartWarmup;
import io.tidemark.functions.shipped.IamActionInterceptor.IamAction;
import io.tidemark.store.aws.AwsSettings;
import io.tidemark.store.aws.AwsStores;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Compares the IAM roles that Terraform created with the AWS calls that the functions and the server make. A role must allow each of
 * these calls, and nothing else. Emulators do not check permissions, so no other test finds a missing permission.
 */
public final class TerraformRolesCheck {
    /**
     * Permissions that a role needs, but that this check never sees in use. Maps each permission to the reason for it.
     * A key such as {@code kms:Decrypt} applies to all functions. A key such as {@code produce s3:GetObject} applies
     * only to the named function.
     */
    private static final Map<String, String> NOT_CALLED = Map.ofEntries(
            Map.entry("logs:CreateLogStream", "Lambda writes the logs with the role of the function"),
            Map.entry("logs:PutLogEvents", "Lambda writes the logs with the role of the function"),
            Map.entry("xray:PutTraceSegments", "Lambda sends the traces with the role of the function"),
            Map.entry("xray:PutTelemetryRecords", "Lambda sends the traces with the role of the function"),
            Map.entry("sqs:SendMessage", "Lambda reports failed maintenance runs with the role of the function"),
            Map.entry("kms:Decrypt", "DynamoDB, S3 and SQS use the keys with the role of the function"),
            Map.entry("kms:GenerateDataKey", "S3 and SQS use the keys with the role of the function"),
            Map.entry("s3:ListBucket", "without it, S3 answers 403 instead of 404 for a missing object"),
            Map.entry("s3:AbortMultipartUpload", "maintenance calls it only after a failed merge"),
            Map.entry("fetch lambda:GetAccountSettings", "QuotaReadWidthTest sees this call"),
            Map.entry("lambda:InvokeFunction", "this check calls no functions: they are not on the emulator"),
            Map.entry("wake dynamodb:PutItem", "during an upgrade, an earlier release writes timers with this role"),
            Map.entry("wake dynamodb:DeleteItem", "it deletes those timers, and a redrive whose subscription is gone"),
            Map.entry("dynamodb:DescribeStream", "Lambda reads the stream with the role of the function"),
            Map.entry("dynamodb:GetRecords", "Lambda reads the stream with the role of the function"),
            Map.entry("dynamodb:GetShardIterator", "Lambda reads the stream with the role of the function"),
            Map.entry("dynamodb:ListStreams", "Lambda reads the stream with the role of the function"));

    private static final Map<String, String> NOT_CALLED_BY_SERVER = Map.of(
            "kms:Decrypt", "DynamoDB and S3 use the keys with the role of the server",
            "kms:GenerateDataKey", "S3 uses the key with the role of the server");

    private final Map<String, String> notCalled;
    private final Set<String> neededExceptions = new HashSet<>();
    private final List<String> problems = new ArrayList<>();

    private TerraformRolesCheck(Map<String, String> notCalled) {
        this.notCalled = notCalled;
    }

    /**
     * Checks the roles of all functions, or the role of the server. Fails if a role allows too much or too little.
     *
     * @param arguments 1. Terraform state file, 2. URL of the AWS endpoint; or, for the server, {@code --server} and 3.
     *     a file with one line "action resource" for each call that the server has made
     */
    public static void main(String[] arguments) throws IOException {
        TerraformResources stack = TerraformResources.read(
                new ObjectMapper().readTree(Path.of(arguments[0]).toFile()));
        if (arguments[1].equals("--server")) {
            checkServer(stack.serverRole().orElseThrow(), Path.of(arguments[2]));
        } else {
            checkFunctions(stack, URI.create(arguments[1]));
        }
    }

    private static void checkServer(IamRolePolicy role, Path calls) throws IOException {
        Set<IamAction> called = Files.readAllLines(calls).stream()
                .map(line -> line.split(" ", 2))
                .map(words -> new IamAction(words[0], words[1]))
                .collect(Collectors.toSet());
        TerraformRolesCheck roles = new TerraformRolesCheck(NOT_CALLED_BY_SERVER);
        roles.checkCalled("server", role, called);
        roles.checkAllowed("server", role, called);
        roles.finish("server_roles.tf");
        System.out.println("The role of the server allows exactly what it calls.");
    }

    private static void checkFunctions(TerraformResources stack, URI endpoint) {
        TerraformRolesCheck roles = new TerraformRolesCheck(NOT_CALLED);
        try (AwsStores stores = open(stack, endpoint)) {
            Map<String, Set<IamAction>> called = new IamActionCollector(stores).run();
            for (TerraformResources.Function function : stack.functions().values()) {
                String handler = text(function, "QUARKUS_LAMBDA_HANDLER");
                Set<IamAction> actions = called.getOrDefault(handler, Set.of());
                roles.checkCalled(handler, function.role(), actions);
                roles.checkAllowed(handler, function.role(), actions);
                // The SnapStart warm-up also calls AWS. Check that the role allows these calls too.
                SnapStartWarmup.storeCalls(handler, stores.objects(), stores.items())
                        .forEach(Runnable::run);
                roles.checkAllowed(handler, function.role(), IamActionInterceptor.take());
            }
        }
        roles.finish("functions.tf");
        System.out.println("The roles of " + stack.functions().size() + " functions allow exactly what they call.");
    }

    /** Reports permissions that a role has but never uses. {@link #notCalled} lists the exceptions. */
    private void checkCalled(String handler, IamRolePolicy role, Set<IamAction> called) {
        for (IamAction action : role.unused(called)) {
            String onlyHere = handler + " " + action.name();
            String exception = notCalled.containsKey(onlyHere) ? onlyHere : action.name();
            if (notCalled.containsKey(exception)) {
                neededExceptions.add(exception);
            } else {
                problems.add("The role of " + handler + " allows " + action + ", but it is never called.");
            }
        }
    }

    private void checkAllowed(String handler, IamRolePolicy role, Set<IamAction> called) {
        role.denied(called)
                .forEach(action -> problems.add(handler + " calls " + action + ", but its role does not allow it."));
    }

    private void finish(String file) {
        Set<String> unneeded = new TreeSet<>(notCalled.keySet());
        unneeded.removeAll(neededExceptions);
        unneeded.forEach(name -> problems.add("Remove the exception " + name + " from NOT_CALLED: it is not needed."));
        if (!problems.isEmpty()) {
            throw new IllegalStateException("The roles in infra/modules/tidemark/" + file + " do not match the calls:\n"
                    + String.join("\n", problems));
        }
    }

    private static String text(TerraformResources.Function function, String variable) {
        return Optional.ofNullable(function.environment().get(variable)).orElseThrow();
    }

    private static AwsStores open(TerraformResources stack, URI endpoint) {
        TerraformResources.Function any = stack.functions().values().iterator().next();
        // The SDK needs credentials, but emulators do not check them.
        System.setProperty("aws.accessKeyId", "test");
        System.setProperty("aws.secretAccessKey", "test");
        AwsSettings settings = AwsSettings.of(text(any, "TIDEMARK_TABLE"), text(any, "TIDEMARK_BUCKET"))
                .withRegion(any.region())
                .withEndpoint(endpoint);
        return AwsStores.open(settings, new SecureRandom());
    }
}
