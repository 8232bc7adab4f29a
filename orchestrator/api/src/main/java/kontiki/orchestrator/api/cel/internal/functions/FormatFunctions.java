package kontiki.orchestrator.api.cel.internal.functions;

import static kontiki.orchestrator.api.cel.internal.types.CelValueType.STRING;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import kontiki.orchestrator.api.cel.internal.runtime.CelFunctionRegistry;
import kontiki.orchestrator.api.cel.internal.runtime.CelTypeValue;
import kontiki.orchestrator.api.cel.internal.types.CelValueType;
import kontiki.orchestrator.api.internal.GoUrl;
import kontiki.orchestrator.api.value.Formats;
import kontiki.orchestrator.api.value.Names;

/**
 * The CEL format library: {@code format.NAME().validate(text)} (apiserver,
 * pkg/cel/library/format.go).
 */
final class FormatFunctions {
  /** A named string format, with a function that returns the validation errors of a string. */
  private record Format(String name, Function<String, List<String>> check)
      implements CelTypeValue.Opaque {
    @Override
    public String typeName() {
      return FORMAT.type().name();
    }
  }

  private static final CelValueType FORMAT =
      CelValueType.opaque("kubernetes.NamedFormat", Format.class);

  private FormatFunctions() {}

  static void addTo(CelFunctionRegistry functions) {
    Map<String, Format> formats = new LinkedHashMap<>();
    add(formats, "dns1123Label", Names::dnsLabel);
    add(formats, "dns1123Subdomain", Names::dnsSubdomain);
    add(formats, "dns1035Label", Names::dns1035Label);
    add(formats, "qualifiedName", Names::qualifiedName);
    add(formats, "labelValue", Names::labelValue);
    add(formats, "dns1123LabelPrefix", prefix(Names::dnsLabel));
    add(formats, "dns1123SubdomainPrefix", prefix(Names::dnsSubdomain));
    add(formats, "dns1035LabelPrefix", prefix(Names::dns1035Label));
    add(formats, "uri", validator(GoUrl::isValid, "invalid URI for request"));
    add(formats, "uuid", validator(openApiFormat("uuid"), "does not match the UUID format"));
    add(formats, "byte", validator(openApiFormat("byte"), "invalid base64"));
    add(formats, "date", validator(openApiFormat("date"), "invalid date"));
    add(formats, "datetime", validator(openApiFormat("datetime"), "invalid datetime"));
    formats.forEach(
        (name, format) -> functions.global("format." + name, FORMAT, arguments -> format));
    functions
        .global(
            "format.named",
            CelValueType.optionalOf(FORMAT),
            args -> Optional.ofNullable(formats.get(String.valueOf(args[0]))),
            STRING)
        .member(
            "validate",
            CelValueType.optionalOf(CelValueType.listOf(STRING)),
            args -> validate((Format) args[0], (String) args[1]),
            FORMAT,
            STRING);
  }

  private static void add(
      Map<String, Format> formats, String name, Function<String, List<String>> check) {
    formats.put(name, new Format(name, check));
  }

  private static Object validate(Format format, String text) {
    List<String> errors = format.check().apply(text);
    return errors.isEmpty() ? Optional.empty() : Optional.of(errors);
  }

  private static Predicate<String> openApiFormat(String format) {
    return text -> Formats.matches(format, text);
  }

  private static Function<String, List<String>> validator(Predicate<String> test, String problem) {
    return text -> test.test(text) ? List.of() : List.of(problem);
  }

  /** Adapts a name check to name prefixes, which may end in a dash because a suffix is appended. */
  private static Function<String, List<String>> prefix(Function<String, List<String>> check) {
    UnaryOperator<String> completed =
        text ->
            text.length() > 1 && text.endsWith("-")
                ? text.substring(0, text.length() - 1) + "a"
                : text;
    return check.compose(completed);
  }
}
