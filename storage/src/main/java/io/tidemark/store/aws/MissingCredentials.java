package io.tidemark.store.aws;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ContainerCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.WebIdentityTokenFileCredentialsProvider;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.profiles.ProfileFileSystemSetting;
import software.amazon.awssdk.utils.SdkAutoCloseable;

/**
 * Explains why the AWS SDK has found no credentials. Its own message lists every place where it has searched, which
 * hides the one that the user has set up.
 */
final class MissingCredentials {
    private static final String OF_THE_SDK = "Unable to load credentials from any of the providers";
    private static final String NOTHING_SET_UP =
            "no AWS credentials found: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or AWS_PROFILE";

    private MissingCredentials() {}

    /**
     * Returns one line for the user, or empty if the call has failed for another reason. Asks each source of
     * credentials that is set up once more, to get its own error.
     */
    static Optional<String> explain(RuntimeException failure) {
        if (!String.valueOf(failure.getMessage()).contains(OF_THE_SDK)) {
            return Optional.empty();
        }
        List<String> reasons = new ArrayList<>();
        if (SdkSystemSetting.AWS_WEB_IDENTITY_TOKEN_FILE.getStringValue().isPresent()) {
            reasons.add("web identity: " + errorOf(WebIdentityTokenFileCredentialsProvider::create));
        }
        profile().ifPresent(name -> reasons.add("profile " + name + ": " + profileError(name)));
        if (SdkSystemSetting.AWS_CONTAINER_CREDENTIALS_RELATIVE_URI
                        .getStringValue()
                        .isPresent()
                || SdkSystemSetting.AWS_CONTAINER_CREDENTIALS_FULL_URI
                        .getStringValue()
                        .isPresent()) {
            reasons.add("the container: " + errorOf(ContainerCredentialsProvider::create));
        }
        return Optional.of(
                reasons.isEmpty() ? NOTHING_SET_UP : "no AWS credentials from " + String.join("; nor from ", reasons));
    }

    /** Returns the profile that the user has selected, or the default profile if it exists. */
    private static Optional<String> profile() {
        String name = ProfileFileSystemSetting.AWS_PROFILE.getStringValueOrThrow();
        boolean isSelected = !name.equals(ProfileFileSystemSetting.AWS_PROFILE.defaultValue());
        return isSelected || ProfileFile.defaultProfileFile().profile(name).isPresent()
                ? Optional.of(name)
                : Optional.empty();
    }

    private static String profileError(String name) {
        return ProfileFile.defaultProfileFile()
                .profile(name)
                .map(profile -> {
                    boolean isSso = profile.property("sso_account_id").isPresent();
                    String advice = isSso ? " (try: aws sso login --profile " + name + ")" : "";
                    return errorOf(() -> ProfileCredentialsProvider.create(name)) + advice;
                })
                .orElse("neither the config file nor the credentials file has this profile");
    }

    private static String errorOf(Supplier<AwsCredentialsProvider> source) {
        try {
            AwsCredentialsProvider provider = source.get();
            try {
                provider.resolveCredentials();
                return "it has failed once, and works now; try again";
            } finally {
                if (provider instanceof SdkAutoCloseable closeable) {
                    closeable.close();
                }
            }
        } catch (RuntimeException e) {
            return withCause(e).replaceAll("\\s+", " ");
        }
    }

    private static String withCause(RuntimeException failure) {
        String message = String.valueOf(failure.getMessage());
        return Optional.ofNullable(failure.getCause())
                .map(Throwable::getMessage)
                .filter(cause -> !message.contains(cause))
                .map(cause -> message + ": " + cause)
                .orElse(message);
    }
}
