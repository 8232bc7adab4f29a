package kontiki.node.proxy.rules;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import kontiki.base.process.CommandRunner;
import kontiki.node.proxy.program.NetworkNamespaceCommandRunner;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies rule sets to one nftables table, each in one transaction. The first replaces the whole
 * table. Later ones apply only the difference, and replace the table if that is rejected or the
 * table was modified externally. Not thread-safe.
 */
public final class NftablesTable {

  private static final Logger LOG = LoggerFactory.getLogger(NftablesTable.class);

  /** More map elements than this are not verified, because nft needs seconds to list them. */
  private static final int MAX_LISTED_ELEMENTS = 50_000;

  private final NetworkNamespaceCommandRunner nft;
  private final String family;
  private final String name;
  private @Nullable NftRuleSet applied;

  /** The listing from the first check after the last change; empty until that check. */
  private String lastListing = "";

  /**
   * Manages a table in the network namespace in which the command runs.
   *
   * @param nft the command, such as {@code nft}
   * @param name the table's name; nothing else may write to the table
   */
  public NftablesTable(List<String> nft, NftFamily family, String name) {
    this(nft, family.keyword(), name);
  }

  /** Manages a table of any nftables family, such as {@code bridge}. */
  public NftablesTable(List<String> nft, String family, String name) {
    this.nft = new NetworkNamespaceCommandRunner(nft);
    this.family = family;
    this.name = name;
  }

  /** Updates the kernel's table to match the rule set. */
  public void apply(NftRuleSet next) throws IOException {
    NftRuleSet before = applied;
    if (before != null) {
      String change = next.changeFrom(before);
      if (change.isEmpty()) {
        return;
      }
      CommandRunner.Result result = transaction(change);
      if (result.isSuccess()) {
        recordApplied(next);
        return;
      }
      LOG.warn("nftables change refused, replacing the table: reason={}", result.firstError());
    }
    replace(next);
  }

  /**
   * Restores the table if it was modified externally. Listing a large table takes a second, so it
   * is not listed on each change; the first check after a change compares only the number of
   * objects.
   */
  public void verify() throws IOException {
    NftRuleSet current = applied;
    if (current == null) {
      return;
    }
    boolean withElements = current.elementCount() <= MAX_LISTED_ELEMENTS;
    CommandRunner.Result listed = list(withElements);
    if (listed.output().length() >= CommandRunner.OUTPUT_LIMIT_BYTES) {
      return; // The table exists, but its listing was cut.
    }
    String actual = withoutSets(listed.output());
    long expected = current.size() - (withElements ? 0 : current.elementCount());
    boolean isUnchanged =
        lastListing.isEmpty() ? expected == size(actual) : actual.equals(lastListing);
    lastListing = actual;
    if (!isUnchanged) {
      LOG.warn("nftables table was modified externally, restoring it: table={}", current.table());
      replace(current);
      lastListing = withoutSets(list(withElements).output());
    }
  }

  /** Checks a rule set without applying it. Returns nft's error, or empty if it is valid. */
  public Optional<String> check(NftRuleSet rules) throws IOException {
    CommandRunner.Result result =
        CommandRunner.tryRun(rules.replacement(), nft.command("--check", "-f", "-"));
    return result.isSuccess() ? Optional.empty() : Optional.of(result.firstError());
  }

  /** Removes the table. */
  public void remove() throws IOException {
    CommandRunner.Result result =
        transaction("add table %1$s %2$s\ndelete table %1$s %2$s\n".formatted(family, name));
    if (!result.isSuccess()) {
      throw new IOException("cannot remove the nftables table: " + result.firstError());
    }
    applied = null;
  }

  private void replace(NftRuleSet next) throws IOException {
    CommandRunner.Result result = transaction(next.replacement());
    if (!result.isSuccess()) {
      throw new RulesRejectedException("nft", result.firstError());
    }
    recordApplied(next);
  }

  private void recordApplied(NftRuleSet next) {
    applied = next;
    lastListing = "";
  }

  /** Counts the chains, rules, sets, maps and map elements in a listing. */
  private static long size(String listing) {
    long size = 0;
    boolean inElements = false;
    for (String line : listing.lines().toList()) {
      inElements = inElements || line.startsWith("\t\telements = {");
      size +=
          inElements
              ? (line + " ").split(" : ", -1).length - 1
              : line.contains(" # handle ") ? 1 : 0;
      inElements = inElements && !line.endsWith("}");
    }
    return size;
  }

  private CommandRunner.Result transaction(String text) throws IOException {
    try {
      return CommandRunner.tryRun(text, nft.command("-f", "-"));
    } catch (CommandRunner.TimedOutException e) {
      // The kernel may still commit it, so the next transaction must replace the table.
      applied = null;
      throw e;
    }
  }

  /** Lists the table from the kernel. The output is empty if it does not exist. */
  private CommandRunner.Result list(boolean withElements) throws IOException {
    return nft.tryRun(withElements ? "-sa" : "-sat", "list", "table", family, name);
  }

  /** Removes the dynamic affinity sets from a listing. */
  static String withoutSets(String listing) {
    StringBuilder text = new StringBuilder();
    boolean inSet = false;
    for (String line : listing.lines().toList()) {
      inSet = inSet || line.startsWith("\tset " + ServiceChains.AFFINITY);
      if (!inSet) {
        text.append(line).append('\n');
      }
      inSet = inSet && !line.equals("\t}");
    }
    return text.toString();
  }
}
