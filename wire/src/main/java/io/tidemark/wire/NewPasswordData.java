package io.tidemark.wire;

/**
 * Creates a user, or changes a user's password.
 *
 * @param mustExist If true, a missing user results in status 404 instead of being created.
 */
public record NewPasswordData(
        @Schema("{minLength: 1, maxLength: 1024}") String password,
        @OmitEmpty boolean mustExist) implements Request {}
