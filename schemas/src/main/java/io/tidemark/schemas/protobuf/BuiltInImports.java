package io.tidemark.schemas.protobuf;

import static java.util.Map.entry;
import static java.util.stream.Collectors.toSet;

import com.google.protobuf.AnyProto;
import com.google.protobuf.ApiProto;
import com.google.protobuf.DescriptorProtos;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DurationProto;
import com.google.protobuf.EmptyProto;
import com.google.protobuf.FieldMaskProto;
import com.google.protobuf.JavaFeaturesProto;
import com.google.protobuf.SourceContextProto;
import com.google.protobuf.StructProto;
import com.google.protobuf.TimestampProto;
import com.google.protobuf.TypeProto;
import com.google.protobuf.WrappersProto;
import com.google.protobuf.compiler.PluginProtos;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The files that clients import without registering them. Thread-safe. */
final class BuiltInImports {
    private static final Map<String, FileDescriptor> OF_LIBRARY = Stream.of(
                    AnyProto.getDescriptor(),
                    ApiProto.getDescriptor(),
                    DescriptorProtos.getDescriptor(),
                    DurationProto.getDescriptor(),
                    EmptyProto.getDescriptor(),
                    FieldMaskProto.getDescriptor(),
                    JavaFeaturesProto.getDescriptor(),
                    PluginProtos.getDescriptor(),
                    SourceContextProto.getDescriptor(),
                    StructProto.getDescriptor(),
                    TimestampProto.getDescriptor(),
                    TypeProto.getDescriptor(),
                    WrappersProto.getDescriptor())
            .collect(Collectors.toUnmodifiableMap(FileDescriptor::getName, file -> file));

    /** The names and numbers of the other files. A library with these types would add 2.7 MB to each function. */
    private static final Map<String, String> DECLARATIONS = Map.ofEntries(
            entry("confluent/meta.proto", """
                    package confluent; import "google/protobuf/descriptor.proto";
                    message Meta { string doc = 1; map<string, string> params = 2; repeated string tags = 3; }
                    extend google.protobuf.FileOptions { Meta file_meta = 1088; }
                    extend google.protobuf.MessageOptions { Meta message_meta = 1088; }
                    extend google.protobuf.FieldOptions { Meta field_meta = 1088; }
                    extend google.protobuf.EnumOptions { Meta enum_meta = 1088; }
                    extend google.protobuf.EnumValueOptions { Meta enum_value_meta = 1088; }"""),
            entry("google/protobuf/cpp_features.proto", """
                    package pb; import "google/protobuf/descriptor.proto";
                    extend google.protobuf.FeatureSet { CppFeatures cpp = 1000; }
                    message CppFeatures { enum StringType { STRING_TYPE_UNKNOWN = 0; VIEW = 1; CORD = 2; STRING = 3; }
                      optional bool legacy_closed_enum = 1; optional StringType string_type = 2;
                      optional bool enum_name_uses_string_view = 3; }"""),
            entry("google/protobuf/go_features.proto", """
                    package pb; import "google/protobuf/descriptor.proto";
                    extend google.protobuf.FeatureSet { GoFeatures go = 1002; }
                    message GoFeatures {
                      enum APILevel { API_LEVEL_UNSPECIFIED = 0; API_OPEN = 1; API_HYBRID = 2; API_OPAQUE = 3; }
                      enum StripEnumPrefix { STRIP_ENUM_PREFIX_UNSPECIFIED = 0; STRIP_ENUM_PREFIX_KEEP = 1;
                        STRIP_ENUM_PREFIX_GENERATE_BOTH = 2; STRIP_ENUM_PREFIX_STRIP = 3; }
                      optional bool legacy_unmarshal_json_enum = 1; optional APILevel api_level = 2;
                      optional StripEnumPrefix strip_enum_prefix = 3; }"""),
            confluentDecimal("confluent/type/decimal.proto"),
            confluentDecimal("confluent/types/decimal.proto"),
            googleType("calendar_period", """
                    enum CalendarPeriod { CALENDAR_PERIOD_UNSPECIFIED = 0; DAY = 1; WEEK = 2; FORTNIGHT = 3; MONTH = 4;
                      QUARTER = 5; HALF = 6; YEAR = 7; }"""),
            googleType("color", """
                    import "google/protobuf/wrappers.proto";
                    message Color { float red = 1; float green = 2; float blue = 3; google.protobuf.FloatValue alpha = 4; }"""),
            googleType("date", "message Date { int32 year = 1; int32 month = 2; int32 day = 3; }"),
            googleType("datetime", """
                    import "google/protobuf/duration.proto";
                    message DateTime { int32 year = 1; int32 month = 2; int32 day = 3; int32 hours = 4; int32 minutes = 5;
                      int32 seconds = 6; int32 nanos = 7;
                      oneof time_offset { google.protobuf.Duration utc_offset = 8; TimeZone time_zone = 9; } }
                    message TimeZone { string id = 1; string version = 2; }"""),
            googleType("dayofweek", """
                    enum DayOfWeek { DAY_OF_WEEK_UNSPECIFIED = 0; MONDAY = 1; TUESDAY = 2; WEDNESDAY = 3; THURSDAY = 4;
                      FRIDAY = 5; SATURDAY = 6; SUNDAY = 7; }"""),
            googleType("decimal", "message Decimal { string value = 1; }"),
            googleType("expr", """
                    message Expr { string expression = 1; string title = 2; string description = 3; string location = 4; }"""),
            googleType("fraction", "message Fraction { int64 numerator = 1; int64 denominator = 2; }"),
            googleType("interval", """
                    import "google/protobuf/timestamp.proto";
                    message Interval { google.protobuf.Timestamp start_time = 1; google.protobuf.Timestamp end_time = 2; }"""),
            googleType("latlng", "message LatLng { double latitude = 1; double longitude = 2; }"),
            googleType("localized_text", "message LocalizedText { string text = 1; string language_code = 2; }"),
            googleType("money", "message Money { string currency_code = 1; int64 units = 2; int32 nanos = 3; }"),
            googleType("month", """
                    enum Month { MONTH_UNSPECIFIED = 0; JANUARY = 1; FEBRUARY = 2; MARCH = 3; APRIL = 4; MAY = 5; JUNE = 6;
                      JULY = 7; AUGUST = 8; SEPTEMBER = 9; OCTOBER = 10; NOVEMBER = 11; DECEMBER = 12; }"""),
            googleType("phone_number", """
                    message PhoneNumber { message ShortCode { string region_code = 1; string number = 2; }
                      oneof kind { string e164_number = 1; ShortCode short_code = 2; } string extension = 3; }"""),
            googleType("postal_address", """
                    message PostalAddress { int32 revision = 1; string region_code = 2; string language_code = 3;
                      string postal_code = 4; string sorting_code = 5; string administrative_area = 6; string locality = 7;
                      string sublocality = 8; repeated string address_lines = 9; repeated string recipients = 10;
                      string organization = 11; }"""),
            googleType("quaternion", "message Quaternion { double x = 1; double y = 2; double z = 3; double w = 4; }"),
            googleType("timeofday", """
                    message TimeOfDay { int32 hours = 1; int32 minutes = 2; int32 seconds = 3; int32 nanos = 4; }"""));

    private static final Map<String, FileDescriptor> BUILT = new ConcurrentHashMap<>();

    private BuiltInImports() {}

    private static Map.Entry<String, String> confluentDecimal(String name) {
        return entry(
                name,
                "package confluent.type; message Decimal { bytes value = 1; uint32 precision = 2; int32 scale = 3; }");
    }

    private static Map.Entry<String, String> googleType(String name, String declarations) {
        return entry("google/type/" + name + ".proto", "package google.type; " + declarations);
    }

    static Set<String> names() {
        return Stream.concat(OF_LIBRARY.keySet().stream(), DECLARATIONS.keySet().stream())
                .collect(toSet());
    }

    static boolean has(String name) {
        return isOfLibrary(name) || DECLARATIONS.containsKey(name);
    }

    static boolean isOfLibrary(String name) {
        return OF_LIBRARY.containsKey(name);
    }

    static Optional<FileDescriptor> find(String name) {
        return DECLARATIONS.containsKey(name)
                ? Optional.of(BUILT.computeIfAbsent(name, BuiltInImports::build))
                : Optional.ofNullable(OF_LIBRARY.get(name));
    }

    private static FileDescriptor build(String name) {
        ProtoImports imports = new ProtoImports(List.of());
        FileDescriptorProto parsed = FileParser.parse("syntax = \"proto3\"; " + DECLARATIONS.get(name));
        return imports.build(name, ProtoNormalForm.of(parsed, imports));
    }
}
