package kontiki.node.reach;

import java.util.Comparator;
import java.util.List;
import kontiki.node.gateway.IngressMigrationCheck.Finding;
import kontiki.node.gateway.IngressMigrationCheck.Verdict;

/** The findings for one object. The file is empty for an object of a cluster. */
record ObjectFindings(String file, String object, Verdict verdict, List<Finding> findings) {
  ObjectFindings(String file, String object, List<Finding> findings) {
    this(
        file,
        object,
        findings.stream().map(Finding::verdict).max(Comparator.naturalOrder()).orElse(Verdict.SAME),
        findings);
  }
}
