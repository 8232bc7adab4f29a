package kontiki.node.setup.doctor;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import kontiki.base.process.RuntimeStartErrors;
import kontiki.node.setup.host.registry.RegistrySettings;

/**
 * Replaces credentials in free text, such as logs: the registry and proxy passwords of this host,
 * and whatever has the form of a key, a token or a password. Also replaces control characters,
 * which a terminal would act on. Immutable.
 */
final class SecretRedactor {
  static final String REDACTED = "[redacted]";

  /** Shorter passwords would match parts of any word. */
  private static final int MIN_PASSWORD_LENGTH = 4;

  /** The first group of each pattern is kept. */
  private static final List<Pattern> PATTERNS =
      List.of(
          // A private key, which may be cut off, and the lines of one whose start is cut off.
          Pattern.compile("()-----BEGIN [A-Z ]*PRIVATE KEY-----[\\w+/=\\s\\\\]*+"),
          Pattern.compile("(?m)^()[A-Za-z0-9+/]{40,}+=*+$"),
          // A JWT, and a bootstrap token.
          Pattern.compile("()(?<![\\w-])eyJ[\\w-]++\\.[\\w.-]++"),
          Pattern.compile("\\b([a-z0-9]{6}\\.)[a-z0-9]{16}\\b"),
          // The user and password of a URL, and its query, which may have a signature.
          Pattern.compile("(://)[^\\s/\"]+(?=@)"),
          Pattern.compile("(https?://[^\\s?\"]{1,500}+\\?)[^\\s\"]++"),
          Pattern.compile("(?i)(authorization\\W{1,5}(?:\\w++ )?|\\bbearer )[^\\s\"]++"),
          Pattern.compile(
              "(?i)((?:passw(?:or)?d|passphrase|secret|token|credentials?|key(?:[-_]?(?:id|data))?)"
                  + "\\\\?\"?(?:=|: ?))(?:\\\\?\"[^\"\\n]*+\"?|[^\\s\"]++)"));

  private static final Pattern LINE = Pattern.compile("[^\\n]++");
  private static final Pattern CONTROL =
      Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}&&[^\\t\\n]]");

  private final List<String> passwords = new ArrayList<>();

  SecretRedactor(List<RegistrySettings> settings) {
    for (RegistrySettings one : settings) {
      one.all(RegistrySettings.Kind.CREDENTIALS).values().forEach(this::addCredentials);
      one.all(RegistrySettings.Kind.PROXY).values().stream()
          .filter(url -> url.contains("@"))
          .forEach(url -> addCredentials(url.replaceAll("^\\w+://|@[^@]*$", "")));
    }
    passwords.removeIf(password -> password.length() < MIN_PASSWORD_LENGTH);
    passwords.sort(Comparator.comparingInt(String::length).reversed());
  }

  /** Adds the password of {@code USER:PASSWORD}, and the form that HTTP headers have. */
  private void addCredentials(String credentials) {
    passwords.add(credentials.substring(credentials.indexOf(':') + 1));
    passwords.add(Base64.getEncoder().encodeToString(credentials.getBytes(StandardCharsets.UTF_8)));
  }

  String redact(String text) {
    String result =
        LINE.matcher(text)
            .replaceAll(line ->
                Matcher.quoteReplacement(
                    RuntimeStartErrors.replaceCommand(line.group(), REDACTED)));
    for (String password : passwords) {
      result = result.replace(password, REDACTED);
    }
    for (Pattern pattern : PATTERNS) {
      result = pattern.matcher(result).replaceAll("$1" + REDACTED);
    }
    return CONTROL.matcher(result).replaceAll("?");
  }
}
