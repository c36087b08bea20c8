package io.flotilla.bench.drill;

import io.flotilla.sim.history.OpStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The transfers that clients have made, to compare with the store at the end. Any thread.
 *
 * <p>Each transfer also appends to a receipt key of its own. The receipts show which transfers took
 * effect, and how often. They must explain every balance.
 */
final class Ledger {
  static final long OPENING_BALANCE = 1_000;
  static final String STAMP = "x";
  private static final int PROBLEMS_MAX = 10;

  /** A transfer, with the keys of its receipt and of its accounts. */
  record Transfer(String receipt, String from, String to, long amount) {}

  private final Map<Transfer, OpStatus> transfers = new ConcurrentHashMap<>();
  private final Set<String> lost = ConcurrentHashMap.newKeySet();

  void add(Transfer transfer, OpStatus status) {
    transfers.put(transfer, status);
  }

  void lose(Set<String> receipts) {
    lost.addAll(receipts);
  }

  long count(OpStatus status) {
    return transfers.values().stream().filter(status::equals).count();
  }

  List<String> receipts(OpStatus status) {
    return transfers.entrySet().stream()
        .filter(transfer -> transfer.getValue() == status)
        .map(transfer -> transfer.getKey().receipt())
        .toList();
  }

  /** The first differences between the ledger and the {@code stored} receipts and accounts. */
  List<String> problems(List<String> accounts, Map<String, String> stored) {
    List<String> problems = new ArrayList<>();
    transfers.forEach((transfer, status) -> {
      int times = times(transfer, stored);
      if (lost.contains(transfer.receipt())) {
        if (times > 0) {
          problems.add(transfer + " is listed as lost, but has its receipt");
        }
      } else if (times < (status == OpStatus.OK ? 1 : 0)
          || times > (status == OpStatus.FAIL ? 0 : 1)) {
        problems.add(transfer + " ended as " + status.word() + " and has " + times + " receipts");
      }
    });
    problems.addAll(unexplained(accounts, stored));
    return problems.stream().limit(PROBLEMS_MAX).toList();
  }

  /** The first {@code stored} balances that the stored receipts do not explain. */
  List<String> unexplained(List<String> accounts, Map<String, String> stored) {
    Map<String, Long> balances = new TreeMap<>();
    accounts.forEach(account -> balances.put(account, OPENING_BALANCE));
    for (Transfer transfer : transfers.keySet()) {
      long amount = times(transfer, stored) * transfer.amount();
      balances.merge(transfer.from(), -amount, Long::sum);
      balances.merge(transfer.to(), amount, Long::sum);
    }
    List<String> problems = new ArrayList<>();
    balances.forEach((account, balance) -> {
      String found = stored.getOrDefault(account, "nothing");
      if (!found.equals(balance.toString())) {
        problems.add(account + " holds " + found + ", but the receipts give " + balance);
      }
    });
    return problems.stream().limit(PROBLEMS_MAX).toList();
  }

  private static int times(Transfer transfer, Map<String, String> stored) {
    return stored.getOrDefault(transfer.receipt(), "").length();
  }
}
