package io.flotilla.deploy.cli;

import static picocli.CommandLine.Model.UsageMessageSpec.SECTION_KEY_COMMAND_LIST;
import static picocli.CommandLine.Model.UsageMessageSpec.SECTION_KEY_COMMAND_LIST_HEADING;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.IHelpSectionRenderer;
import picocli.CommandLine.Model.CommandSpec;

/** Lists the commands in groups, with one line each, for the help and for the reference. */
public final class CommandGroups implements IHelpSectionRenderer {
  private record Group(String parent, String heading, String names) {}

  private CommandGroups() {}

  /** Makes the help of {@code root}, and of all commands that it has by now, use this list. */
  static void showIn(CommandLine root) {
    Map<String, IHelpSectionRenderer> sections = new LinkedHashMap<>(root.getHelpSectionMap());
    sections.remove(SECTION_KEY_COMMAND_LIST_HEADING);
    sections.put(SECTION_KEY_COMMAND_LIST, new CommandGroups());
    root.setHelpSectionMap(sections);
  }

  /** This is no constant, so that a command that prints no help does not build it. */
  private static List<Group> groups() {
    return List.of(
        new Group("flotilla", "Getting started", "playground shell lab generate-completion"),
        new Group("flotilla", "Single keys", "get put delete exists append incr cas touch"),
        new Group(
            "flotilla",
            "Many keys",
            "scan count get-many put-many delete-many import export table"),
        new Group("flotilla", "Transactions, locks and changes", "txn lease lock watch feed"),
        new Group(
            "flotilla",
            "Running a cluster",
            "setup certs config server init ctl archive mirror train"),
        new Group("flotilla", "Testing and diagnostics", "doctor log bench drill check sim"),
        new Group("ctl", "Inspecting", "health status settings events top usage verify bundle"),
        new Group(
            "ctl", "Nodes and replicas", "nodes placement replace drain may-stop transfer-leader"),
        new Group(
            "ctl",
            "Groups and shards",
            "query locate join leave move rebalance moves cancel pin unpin"),
        new Group("ctl", "Users and maintenance", "user upgrade compact"),
        new Group(
            "ctl",
            "Backups and disaster recovery",
            "backup verify-backup restore sites switch-over promote demote"),
        new Group("ctl", "After quorum loss", "recover recover-controller"));
  }

  /** The commands of {@code parent} by heading. Those without a group stand under "Commands". */
  public static Map<String, List<CommandSpec>> of(CommandSpec parent) {
    Map<String, CommandLine> rest = new LinkedHashMap<>(parent.subcommands());
    List<Group> groups = new ArrayList<>(groups());
    groups.add(new Group(parent.name(), "Commands", String.join(" ", rest.keySet())));
    Map<String, List<CommandSpec>> listed = new LinkedHashMap<>();
    for (Group group : groups) {
      for (String name : List.of(group.names().split(" "))) {
        if (group.parent().equals(parent.name()) && rest.containsKey(name)) {
          listed
              .computeIfAbsent(group.heading(), _ -> new ArrayList<>())
              .add(Objects.requireNonNull(rest.remove(name)).getCommandSpec());
        }
      }
    }
    return listed;
  }

  /** The command's header. A command whose description is short enough needs none. */
  private static String summary(CommandSpec command) {
    String[] header = command.usageMessage().header();
    return header.length > 0 ? header[0] : command.usageMessage().description()[0];
  }

  @Override
  public String render(Help help) {
    CommandSpec parent = help.commandSpec();
    int width = parent.subcommands().keySet().stream().mapToInt(String::length).max().orElse(0);
    if (width == 0) {
      return "";
    }
    StringBuilder text = new StringBuilder();
    of(parent)
        .forEach((heading, commands) -> {
          text.append("\n" + heading + ":\n");
          for (CommandSpec each : commands) {
            String gap = " ".repeat(width - each.name().length());
            text.append("  " + each.name() + gap + "  " + summary(each) + "\n");
          }
        });
    return text + "\n'" + parent.qualifiedName() + " COMMAND --help' explains a command.\n";
  }
}
