# shellcheck shell=sh disable=SC2154
# Sourced after jvm.sh. Makes the two files with which commands start sooner. The functions leave temporary files in the current folder.

# publish FILE FOLDER: the first move may be a copy, and Java must never map half a file.
publish() {
  chmod a+r "$1" && mv "$1" "$2/$1.part" && mv "$2/$1.part" "$2/$1"
}

# make_archive FOLDER CLASS_PATH CLASS_LIST: only a static archive takes picocli's old class files.
make_archive() {
  "$java" "$native_access" -Xshare:dump -XX:SharedClassListFile="$3" -XX:SharedArchiveFile=berth.jsa -cp "$2" && publish berth.jsa "$1"
}

# make_aot_cache FOLDER CLASS_PATH EXAMPLES: makes none if the environment has options that would rule it out.
make_aot_cache() {
  suit_aot_cache "${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} ${_JAVA_OPTIONS:-}" || return 0
  # The training uses the default plugins, queues, gangs and the usual workloads.
  "$java" "$native_access" -XX:TieredStopAtLevel=1 -XX:AOTMode=record -XX:AOTConfiguration=training -cp "$2" \
    io.berth.app.Main simulate "$3/manifests/shop" "$3/manifests/gpu-cluster" --config "$3/config/gpu-cluster.yaml" \
    --scheduler-name default-scheduler --explain training --apply "$3/changes/more-web.yaml" --apply "$3/changes/train.yaml" || return
  # Adapters are machine code for this processor, and would crash an image on another (JDK-8388703).
  "$java" "$native_access" -XX:+UnlockDiagnosticVMOptions -XX:-AOTAdapterCaching \
    -XX:AOTMode=create -XX:AOTConfiguration=training -XX:AOTCache=berth.aot -cp "$2" && publish berth.aot "$1"
}
