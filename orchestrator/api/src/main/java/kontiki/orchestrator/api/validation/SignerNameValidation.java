package kontiki.orchestrator.api.validation;

import java.util.List;
import java.util.function.Function;
import kontiki.orchestrator.api.tree.Json;
import kontiki.orchestrator.api.value.Names;

/** Validates certificate signer names, which consist of a domain, a slash and a path. Stateless. */
final class SignerNameValidation {
  private SignerNameValidation() {}

  static void check(ValidatedObjectView part, String name) {
    String signer = part.string(name);
    if (signer.isEmpty()) {
      part.required(name, "");
      return;
    }
    String[] segments = signer.split("/", -1);
    if (segments.length != 2) {
      part.invalid(
          name,
          signer,
          "must be a fully qualified domain and path of the form 'example.com/signer-name'");
      return;
    }
    segment(part, name, segments[0], Names::dnsLabel);
    if (!segments[0].contains(".")) {
      part.invalid(
          name, segments[0], "should be a domain with at least two segments separated by dots");
    }
    segment(part, name, segments[1], Names::dnsSubdomain);
  }

  /** Reports errors only for the first invalid label. */
  private static void segment(
      ValidatedObjectView part,
      String name,
      String segment,
      Function<String, List<String>> format) {
    for (String label : segment.split("\\.", -1)) {
      List<String> errors = format.apply(label);
      for (String detail : errors) {
        part.invalid(name, segment, "validating label " + Json.writeText(label) + ": " + detail);
      }
      if (!errors.isEmpty()) {
        return;
      }
    }
  }
}
