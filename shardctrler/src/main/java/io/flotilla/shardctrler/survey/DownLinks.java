package io.flotilla.shardctrler.survey;

import io.flotilla.internal.v1.LinksResponse;
import io.flotilla.v1.DownLink;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;

/**
 * The links that nodes report as down. Pure.
 *
 * @param answers by node
 */
public record DownLinks(SortedMap<Integer, LinksResponse> answers) {
  /** The peers that do not answer {@code node}. */
  public List<Integer> of(int node) {
    return answers.getOrDefault(node, LinksResponse.getDefaultInstance()).getDownList();
  }

  /** Whether the node has not responded, and a peer has missed it for more than a moment. */
  public boolean isDead(int node) {
    return !answers.containsKey(node)
        && answers.keySet().stream().anyMatch(peer -> of(peer).contains(node));
  }

  public List<DownLink> all() {
    List<DownLink> links = new ArrayList<>();
    for (int from : answers.keySet()) {
      of(from).forEach(to -> links.add(DownLink.newBuilder().setFrom(from).setTo(to).build()));
    }
    return links;
  }
}
