package io.tidemark.api.schemas;

import com.fasterxml.jackson.databind.JsonNode;
import io.tidemark.api.http.ApiReply;
import io.tidemark.api.invocation.Change;
import io.tidemark.registry.subject.RegistrySettings;
import io.tidemark.registry.subject.RegistrySettings.Level;
import io.tidemark.registry.subject.RegistrySettings.Mode;
import io.tidemark.registry.subject.RegistrySettings.Policy;
import io.tidemark.registry.subject.Subject;
import io.tidemark.schemas.format.SchemaError;
import io.tidemark.schemas.format.SchemaException;
import io.tidemark.schemas.registry.SubjectSettings;
import io.tidemark.wire.RegistryConfig;
import io.tidemark.wire.RegistryConfigChange;
import io.tidemark.wire.RegistryMode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Handles {@code /config} and {@code /mode}, for the whole registry and for one subject. */
record SettingsRoutes(SubjectSettings settings) {
    private static final String LEVEL = "compatibilityLevel";
    private static final String POLICY = "compatibilityPolicy";
    private static final List<String> KNOWN = List.of("compatibility", LEVEL, POLICY);

    /** They decide which version a client gets as the latest one. Clients do not show a warning. */
    private static final List<String> REFUSED = List.of("alias", "defaultMetadata", "overrideMetadata");

    Map<String, Function<RegistryRequest, ApiReply>> byId() {
        Map<String, Function<RegistryRequest, ApiReply>> handlers = new HashMap<>();
        for (String owner : List.of("Registry", "Subject")) {
            handlers.put("get" + owner + "Config", this::getConfig);
            handlers.put("update" + owner + "Config", this::updateConfig);
            handlers.put("reset" + owner + "Config", this::resetConfig);
            handlers.put("get" + owner + "Mode", this::getMode);
            handlers.put("update" + owner + "Mode", this::updateMode);
            handlers.put("reset" + owner + "Mode", this::resetMode);
        }
        return handlers;
    }

    private ApiReply getConfig(RegistryRequest request) {
        RegistrySettings own = settings.own(request.readableSubject());
        if (!own.hasConfig() && asksForOwn(request)) {
            throw SubjectSettings.noOwnConfig(request.subject());
        }
        return config(applying(request, own));
    }

    private ApiReply updateConfig(RegistryRequest request) {
        request.permissions().requireConfigure(request.subject());
        JsonNode body = request.body();
        for (String setting : REFUSED) {
            if (asksForSomething(body.path(setting))) {
                throw SchemaError.NOT_PERMITTED.exception("This registry does not support the setting " + setting
                        + ". Nothing was stored. Omit it, and register each schema in its subject,"
                        + " with its metadata.");
            }
        }
        Optional<Level> level = RegistryRequest.choice(body, "compatibility", Level.class, SchemaError.BAD_LEVEL)
                .or(() -> RegistryRequest.choice(body, LEVEL, Level.class, SchemaError.BAD_LEVEL));
        Optional<Policy> policy = RegistryRequest.choice(body, POLICY, Policy.class, SchemaError.BAD_LEVEL);
        request.request()
                .describeChange(Change.WITHOUT_FIELDS
                        .withOptional("compatibility", level)
                        .withOptional("policy", policy));
        settings.configure(request.subject(), level, policy);

        List<String> ignored = body.propertyStream()
                .filter(field -> !KNOWN.contains(field.getKey()) && asksForSomething(field.getValue()))
                .map(Map.Entry::getKey)
                .toList();
        Optional<String> warning = ignored.isEmpty()
                ? Optional.empty()
                : Optional.of("These settings have no effect, and were not stored: "
                        + SchemaException.quoted(String.join(", ", ignored)) + ".");
        return ApiReply.json(200, new RegistryConfigChange(level.map(Enum::name), policy.map(Enum::name), warning));
    }

    /** Clients send null, false or an empty value for the settings that their user has not chosen. */
    private static boolean asksForSomething(JsonNode value) {
        return value.isContainerNode()
                ? value.valueStream().anyMatch(SettingsRoutes::asksForSomething)
                : !List.of("", "false").contains(value.asText(""));
    }

    private ApiReply resetConfig(RegistryRequest request) {
        request.permissions().requireConfigure(request.subject());
        return config(applying(request, settings.removeConfig(request.subject())));
    }

    private ApiReply getMode(RegistryRequest request) {
        RegistrySettings own = settings.own(request.readableSubject());
        if (own.mode().isEmpty() && asksForOwn(request)) {
            throw SubjectSettings.noOwnMode(request.subject());
        }
        return mode(applying(request, own).modeOrDefault());
    }

    private ApiReply updateMode(RegistryRequest request) {
        Mode mode = RegistryRequest.choice(request.body(), "mode", Mode.class, SchemaError.BAD_MODE)
                .orElseThrow(() -> SchemaError.BAD_MODE.exception("The field mode is missing."));
        if (mode == Mode.IMPORT) {
            request.permissions().requireImport();
        } else {
            request.permissions().requireConfigure(request.subject());
        }
        request.request().describeChange(Change.of("mode", mode));
        settings.setMode(request.subject(), mode);
        return mode(mode);
    }

    private ApiReply resetMode(RegistryRequest request) {
        request.permissions().requireConfigure(request.subject());
        return mode(settings.removeMode(request.subject()).modeOrDefault());
    }

    private static boolean asksForOwn(RegistryRequest request) {
        return !request.subject().equals(Subject.GLOBAL) && !request.flag("defaultToGlobal");
    }

    private RegistrySettings applying(RegistryRequest request, RegistrySettings own) {
        return request.subject().equals(Subject.GLOBAL) ? own : settings.effective(own);
    }

    private static ApiReply config(RegistrySettings settings) {
        return ApiReply.json(
                200,
                new RegistryConfig(
                        settings.levelOrDefault().name(), settings.policy().map(Enum::name)));
    }

    private static ApiReply mode(Mode mode) {
        return ApiReply.json(200, new RegistryMode(mode.name()));
    }
}
