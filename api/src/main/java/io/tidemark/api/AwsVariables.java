package io.tidemark.api;

import io.tidemark.store.aws.AwsSettings;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Optional;
import java.util.regex.Pattern;

/** Reads from the environment variables of a function where its table and its bucket are. */
public final class AwsVariables {
    public static final String REGION = "AWS_REGION";
    private static final String TABLE = "TIDEMARK_TABLE";
    private static final String BUCKET = "TIDEMARK_BUCKET";
    private static final String ENDPOINT = "TIDEMARK_ENDPOINT";
    private static final String CHECKSUMS = "TIDEMARK_CHECKSUMS";

    private static final Pattern TABLE_NAME = Pattern.compile("[A-Za-z0-9_.-]{3,255}");
    private static final Pattern BUCKET_NAME = Pattern.compile("[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]");

    /** Pattern for an AWS region such as {@code eu-central-1}. The name must be valid as part of a host name. */
    private static final Pattern REGION_NAME = Pattern.compile("[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?");

    private AwsVariables() {}

    /** @throws IllegalArgumentException if a variable is missing or wrong; the message names it */
    public static AwsSettings read(EnvironmentVariables variables) {
        // The AWS SDK reads the region itself. This check only gives a better error message: the SDK's message for a
        // missing region is long and unclear.
        variables.matching(REGION, REGION_NAME, "the region of the table and the bucket, such as eu-central-1");
        AwsSettings settings = AwsSettings.of(
                        variables.matching(
                                TABLE, TABLE_NAME, "the name of a table: 3 to 255 letters, digits, '_', '.', '-'"),
                        variables.matching(
                                BUCKET,
                                BUCKET_NAME,
                                "the name of a bucket: 3 to 63 lower-case letters, digits, '.', '-'"))
                .withLimits(StoreLimitVariables.read(variables));
        Optional<String> endpoint = variables.text(ENDPOINT);
        if (endpoint.isPresent()) {
            settings = settings.withEndpoint(url(endpoint.get()));
        }
        return variables.flag(CHECKSUMS, true) ? settings : settings.withoutChecksums();
    }

    private static URI url(String text) {
        try {
            URI url = new URI(text);
            if (url.getHost() != null && ("http".equals(url.getScheme()) || "https".equals(url.getScheme()))) {
                return url;
            }
        } catch (URISyntaxException e) {
            throw (IllegalArgumentException) wrongUrl(text).initCause(e);
        }
        throw wrongUrl(text);
    }

    private static IllegalArgumentException wrongUrl(String text) {
        return EnvironmentVariables.wrong(ENDPOINT, text, "the URL of both services, such as http://127.0.0.1:4566");
    }
}
