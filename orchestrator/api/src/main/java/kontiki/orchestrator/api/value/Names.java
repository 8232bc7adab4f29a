package kontiki.orchestrator.api.value;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Validates name formats (apimachinery, pkg/util/validation). Each check returns Kubernetes' error
 * messages, or an empty list if the name is valid.
 */
public final class Names {
  private static final String LABEL_FORMAT = "[a-z0-9]([-a-z0-9]*[a-z0-9])?";
  private static final String SUBDOMAIN_FORMAT =
      "[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*";
  private static final String SEARCH_FORMAT =
      "_?[a-z0-9]([-_a-z0-9]*[a-z0-9])?(\\._?[a-z0-9]([-_a-z0-9]*[a-z0-9])?)*";
  private static final String LABEL_1035_FORMAT = "[a-z]([-a-z0-9]*[a-z0-9])?";
  private static final String QUALIFIED_FORMAT = "([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9]";
  private static final String VALUE_FORMAT = "(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?";
  private static final String ENV_FORMAT = "[-._a-zA-Z][-._a-zA-Z0-9]*";
  private static final String KEY_FORMAT = "[-._a-zA-Z0-9]+";
  private static final String HEADER_FORMAT = "[-A-Za-z0-9]+";
  private static final String PERCENT_FORMAT = "[0-9]+%";

  private static final Pattern LABEL = Pattern.compile(LABEL_FORMAT);

  /** The last group is possessive. Otherwise the matcher would recurse once per label. */
  private static final Pattern SUBDOMAIN = Pattern.compile(SUBDOMAIN_FORMAT + "+");

  private static final Pattern SEARCH = Pattern.compile(SEARCH_FORMAT + "+");
  private static final Pattern LABEL_1035 = Pattern.compile(LABEL_1035_FORMAT);
  private static final Pattern QUALIFIED = Pattern.compile(QUALIFIED_FORMAT);
  private static final Pattern VALUE = Pattern.compile(VALUE_FORMAT);
  private static final Pattern ENV = Pattern.compile(ENV_FORMAT);
  private static final Pattern KEY = Pattern.compile(KEY_FORMAT);
  private static final Pattern HEADER = Pattern.compile(HEADER_FORMAT);
  private static final Pattern PERCENT = Pattern.compile(PERCENT_FORMAT);

  private Names() {}

  /** Validates a lowercase RFC 1123 label, which is one component of a DNS name. */
  public static List<String> dnsLabel(String name) {
    List<String> errors = new ArrayList<>();
    checkMaxLength(name, 63, errors);
    if (name.indexOf('.') >= 0 && SUBDOMAIN.matcher(name).matches()) {
      errors.add("must not contain dots");
    } else if (!LABEL.matcher(name).matches()) {
      errors.add(
          regexError(
              "a lowercase RFC 1123 label must consist of lower case alphanumeric characters or"
                  + " '-', and must start and end with an alphanumeric character",
              LABEL_FORMAT,
              "my-name",
              "123-abc"));
    }
    return errors;
  }

  /** Validates a lowercase RFC 1123 subdomain, which is a full DNS name. */
  public static List<String> dnsSubdomain(String name) {
    List<String> errors = new ArrayList<>();
    checkMaxLength(name, 253, errors);
    if (!SUBDOMAIN.matcher(name).matches()) {
      errors.add(
          regexError(
              "a lowercase RFC 1123 subdomain must consist of lower case alphanumeric characters,"
                  + " '-' or '.', and must start and end with an alphanumeric character",
              SUBDOMAIN_FORMAT,
              "example.com"));
    }
    return errors;
  }

  /** Validates a DNS subdomain with an optional {@code *.} wildcard prefix. */
  public static List<String> dnsName(String name) {
    if (name.indexOf('*') < 0) {
      return dnsSubdomain(name);
    }
    List<String> errors = new ArrayList<>();
    checkMaxLength(name, 253, errors);
    if (!name.startsWith("*.") || !SUBDOMAIN.matcher(name.substring(2)).matches()) {
      errors.add(
          regexError(
              "a wildcard DNS-1123 subdomain must start with '*.', followed by a valid DNS"
                  + " subdomain, which must consist of lower case alphanumeric characters, '-' or"
                  + " '.' and end with an alphanumeric character",
              "\\*\\." + SUBDOMAIN_FORMAT,
              "*.example.com"));
    }
    return errors;
  }

  /** Validates a DNS-1035 label, which is an RFC 1123 label that starts with a letter. */
  public static List<String> dns1035Label(String name) {
    List<String> errors = new ArrayList<>();
    checkMaxLength(name, 63, errors);
    if (!LABEL_1035.matcher(name).matches()) {
      errors.add(
          regexError(
              "a DNS-1035 label must consist of lower case alphanumeric characters or '-', start"
                  + " with an alphabetic character, and end with an alphanumeric character",
              LABEL_1035_FORMAT,
              "my-name",
              "abc-123"));
    }
    return errors;
  }

  /** Validates a label or annotation key: a name after an optional DNS subdomain and slash. */
  public static List<String> qualifiedName(String name) {
    List<String> errors = new ArrayList<>();
    String[] parts = name.split("/", -1);
    String last = parts[parts.length - 1];
    if (parts.length > 2) {
      errors.add(
          "a qualified name "
              + regexError(
                  "must consist of alphanumeric characters, '-', '_' or '.', and must start and end"
                      + " with an alphanumeric character",
                  QUALIFIED_FORMAT,
                  "MyName",
                  "my.name",
                  "123-abc")
              + " with an optional DNS subdomain prefix and '/' (e.g. 'example.com/MyName')");
      return errors;
    }
    if (parts.length == 2) {
      if (parts[0].isEmpty()) {
        errors.add("prefix part must be non-empty");
      } else {
        dnsSubdomain(parts[0]).forEach(reason -> errors.add("prefix part " + reason));
      }
    }
    if (last.isEmpty()) {
      errors.add("name part must be non-empty");
    } else if (last.length() > 63) {
      errors.add("name part must be no more than 63 characters");
    }
    if (!QUALIFIED.matcher(last).matches()) {
      errors.add(
          "name part "
              + regexError(
                  "must consist of alphanumeric characters, '-', '_' or '.', and must start and end"
                      + " with an alphanumeric character",
                  QUALIFIED_FORMAT,
                  "MyName",
                  "my.name",
                  "123-abc"));
    }
    return errors;
  }

  /** Validates a label value. */
  public static List<String> labelValue(String value) {
    List<String> errors = new ArrayList<>();
    checkMaxLength(value, 63, errors);
    if (!VALUE.matcher(value).matches()) {
      errors.add(
          regexError(
              "a valid label must be an empty string or consist of alphanumeric characters, '-',"
                  + " '_' or '.', and must start and end with an alphanumeric character",
              VALUE_FORMAT,
              "MyValue",
              "my_value",
              "12345"));
    }
    return errors;
  }

  /** Validates a container port name (an IANA service name). */
  public static List<String> portName(String name) {
    List<String> errors = new ArrayList<>();
    if (name.length() > 15) {
      errors.add("must be no more than 15 characters");
    }
    if (!name.matches("[-a-z0-9]*")) {
      errors.add("must contain only alpha-numeric characters (a-z, 0-9), and hyphens (-)");
    }
    if (name.chars().noneMatch(c -> c >= 'a' && c <= 'z')) {
      errors.add("must contain at least one letter (a-z)");
    }
    if (name.contains("--")) {
      errors.add("must not contain consecutive hyphens");
    }
    if (name.startsWith("-") || name.endsWith("-")) {
      errors.add("must not begin or end with a hyphen");
    }
    return errors;
  }

  /** Validates a port number. */
  public static List<String> portNumber(long port) {
    return port >= 1 && port <= 65_535
        ? List.of()
        : List.of("must be between 1 and 65535, inclusive");
  }

  /** Validates an environment variable name. */
  public static List<String> envVarName(String name) {
    List<String> errors = new ArrayList<>();
    if (!ENV.matcher(name).matches()) {
      errors.add(
          regexError(
              "a valid environment variable name must consist of alphabetic characters, digits,"
                  + " '_', '-', or '.', and must not start with a digit",
              ENV_FORMAT,
              "my.env-name",
              "MY_ENV.NAME",
              "MyEnvName1"));
    }
    checkDotPrefix(name, errors);
    return errors;
  }

  /** Validates an environment variable name by the relaxed rules of Kubernetes 1.32 and later. */
  public static List<String> relaxedEnvVarName(String name) {
    return !name.isEmpty() && name.chars().allMatch(c -> c >= ' ' && c <= '~' && c != '=')
        ? List.of()
        : List.of(
            "a valid environment variable name must consist only of printable ASCII characters"
                + " other than '='");
  }

  /** Validates a DNS search domain, which is a subdomain that may also contain underscores. */
  public static List<String> searchDomain(String name) {
    List<String> errors = new ArrayList<>();
    checkMaxLength(name, 253, errors);
    if (!SEARCH.matcher(name).matches()) {
      errors.add(
          regexError(
              "a lowercase RFC 1123 subdomain must consist of lower case alphanumeric characters,"
                  + " '_', '-' or '.', and must start and end with an alphanumeric character",
              SEARCH_FORMAT,
              "example.com"));
    }
    return errors;
  }

  /** Validates a ConfigMap or Secret key. */
  public static List<String> configMapKey(String key) {
    List<String> errors = new ArrayList<>();
    checkMaxLength(key, 253, errors);
    if (!KEY.matcher(key).matches()) {
      errors.add(
          regexError(
              "a valid config key must consist of alphanumeric characters, '-', '_' or '.'",
              KEY_FORMAT,
              "key.name",
              "KEY_NAME",
              "key-name"));
    }
    checkDotPrefix(key, errors);
    return errors;
  }

  public static List<String> httpHeaderName(String name) {
    return HEADER.matcher(name).matches()
        ? List.of()
        : List.of(
            regexError(
                "a valid HTTP header must consist of alphanumeric characters or '-'",
                HEADER_FORMAT,
                "X-Header-Name"));
  }

  public static List<String> percent(String text) {
    return PERCENT.matcher(text).matches()
        ? List.of()
        : List.of(
            regexError(
                "a valid percent string must be a numeric string followed by an ending '%'",
                PERCENT_FORMAT, "1%", "93%"));
  }

  /** Validates a name that is used as a URL path segment. */
  public static List<String> pathSegment(String name) {
    if (name.equals(".") || name.equals("..")) {
      return List.of("may not be '" + name + "'");
    }
    List<String> errors = new ArrayList<>();
    for (String illegal : new String[] {"/", "%"}) {
      if (name.contains(illegal)) {
        errors.add("may not contain '" + illegal + "'");
      }
    }
    return errors;
  }

  private static void checkDotPrefix(String name, List<String> errors) {
    if (name.equals(".") || name.equals("..")) {
      errors.add("must not be '" + name + "'");
    } else if (name.startsWith("..")) {
      errors.add("must not start with '..'");
    }
  }

  private static void checkMaxLength(String name, int maxLength, List<String> errors) {
    if (name.length() > maxLength) {
      errors.add("must be no more than " + maxLength + " characters");
    }
  }

  private static String regexError(String message, String pattern, String... examples) {
    StringBuilder text = new StringBuilder(message).append(" (e.g. ");
    for (int i = 0; i < examples.length; i++) {
      text.append(i > 0 ? " or " : "").append('\'').append(examples[i]).append('\'');
      text.append(i < examples.length - 1 ? ", " : "");
    }
    return text.append(", regex used for validation is '").append(pattern).append("')").toString();
  }
}
