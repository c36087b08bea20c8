module app {
  requires com.google.protobuf;
  requires io.flotilla.client;
}
