package io.flotilla.shardctrler.service;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.flotilla.internal.v1.LinksResponse;
import io.flotilla.v1.DownLink;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;

/**
 * The links that nodes report as down. Pure.
 *
 * @param answers to {@link #METHOD}, by node; release 0.1.0 gives none
 */
record DownLinks(SortedMap<Integer, ByteString> answers) {
  static final String METHOD = "flotilla.internal.v1.Node/Links";

  /** The peers that do not answer {@code node}. */
  List<Integer> of(int node) {
    try {
      return LinksResponse.parseFrom(answers.getOrDefault(node, ByteString.EMPTY)).getDownList();
    } catch (InvalidProtocolBufferException malformed) {
      return List.of();
    }
  }

  List<DownLink> all() {
    List<DownLink> links = new ArrayList<>();
    for (int from : answers.keySet()) {
      of(from).forEach(to -> links.add(DownLink.newBuilder().setFrom(from).setTo(to).build()));
    }
    return links;
  }
}
