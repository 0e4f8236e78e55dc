package io.tidemark.api.delivery;

import io.tidemark.delivery.SubscriberInvoker.Response;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;

/** Hides the parts of a subscriber's URL that can be secret: the user with the password, the query and the fragment. */
public final class UrlSecrets {
    /** A stored error is cut with "…". If that is before the path, it can be in the middle of the password. */
    private static final Pattern LOGIN = Pattern.compile("(?<=://)[^/?#\\s]*(?=@|…$)");

    private static final Pattern QUERY = Pattern.compile("(/[^?#\\s]*[?#])\\S+");

    /** An error can have megabytes, and the time of {@link #QUERY} can grow with the square of that. */
    private static final int MAX_ERROR_CHARS = 2_000;

    private UrlSecrets() {}

    /** @param text a URL, or an error that may quote a URL or its path. An ARN stays as it is. */
    public static String hide(String text) {
        return QUERY.matcher(LOGIN.matcher(text).replaceAll("***")).replaceAll("$1***");
    }

    /** The errors go into dead letters and the log, whose readers may not see all of the URL. */
    static Response.Failed hideIn(String function, Response.Failed failed) {
        Map<Integer, String> reasons = new HashMap<>(failed.reasons());
        reasons.replaceAll((_, reason) -> hideInError(function, reason));
        return new Response.Failed(
                failed.firstFailed(),
                hideInError(function, failed.error()),
                failed.onlyFailed(),
                reasons,
                failed.rejected(),
                failed.mayRun());
    }

    /** Returns a function's error without the secrets of its URL. If the URL has none, the error stays as it is. */
    static String hideInError(String function, String error) {
        if (hide(function).equals(function)) {
            return error;
        }
        return hide(error.length() > MAX_ERROR_CHARS ? error.substring(0, MAX_ERROR_CHARS) + "…" : error);
    }

    /** Returns a URL for the log: also without its path, which is the secret of many webhooks. An ARN stays as it is. */
    static String hostOf(String function) {
        return hide(function).replaceFirst("(://[^/]*)/.*", "$1");
    }
}
