package io.berth.objects.internal.gpus;

import io.berth.framework.config.ArgsReader;
import io.berth.framework.internal.LabelSyntax;
import io.berth.framework.internal.LikelyMistakes;
import io.berth.framework.resource.ResourceName;
import io.berth.framework.resource.Resources;
import io.berth.objects.internal.devices.DeviceClassResolver;
import java.math.BigDecimal;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The extended resources and DRA drivers that count as GPUs. The chart's policy {@code queue-scheduler.yaml} repeats the patterns in CEL.
 *
 * @param extra the resources and drivers that count whatever their names, such as {@code google.com/tpu}
 */
public record GpuNames(Set<String> extra) {
  /**
   * The names that count without configuration: GPUs, and the known accelerators of which one unit is one device. The chart's template
   * {@code queue-policy.yaml} repeats the resources.
   */
  public static final GpuNames USUAL = new GpuNames(Set.of("google.com/tpu", "tpu.google.com", "aws.amazon.com/neuron", "neuron.aws.com",
      "habana.ai/gaudi", "gaudi.intel.com", "huawei.com/Ascend310", "huawei.com/Ascend310P", "huawei.com/Ascend910"));

  private static final GpuNames ONLY_GPUS = new GpuNames(Set.of());

  private static final Pattern ONE_GPU =
      Pattern.compile(".*/gpu|nvidia\\.com/(gpu\\.shared|pgpu)|gpu\\.intel\\.com/(i915|xe)|amd\\.com/(gpu_[pv]f|[sdtqc]px_nps\\d)");
  private static final Pattern MIG = Pattern.compile("nvidia\\.com/mig-(?:\\d{1,9}c\\.)?(\\d{1,9})g\\..*");
  private static final String THOUSANDTHS = "/gpu-milli";
  private static final String MIG_CLASS = "mig.nvidia.com";
  private static final Pattern ACCELERATOR = Pattern.compile("(?i).*(gpu|accelerator|neuron|gaudi|ascend|tenstorrent|hygon|cambricon"
      + "|enflame|furiosa|rebellions|spyre|\\b([tnx]pu|[dh]cu)\\b).*");
  /** Names such as {@code nvidia.com/a100}. The domain alone does not tell, since NVIDIA's network cards have it too. */
  private static final Pattern MODEL = Pattern.compile("(?i)(nvidia|amd)\\.com/(.*[-_.])?"
      + "(tesla|geforce|quadro|titan|[rg]tx|radeon|instinct|a2|[lt]4|(g[abhpv]|tu|ad|mi|[abhklpv])[1-9]\\d).*");
  private static final Pattern NO_DEVICE =
      Pattern
          .compile("(?i).*/.*(mem|cores|core$|tiles|monitoring|direct|audio|switch|usb|rdma|sriov|roce|mlnx|hostdev|xilinx|[-_]ib\\d*$).*");
  /** The domains of the resources of the drivers that have another one. */
  private static final Map<String, String> RESOURCE_DOMAINS = Map.of("gaudi.intel.com", "habana.ai", "neuron.aws.com", "aws.amazon.com");
  private static final int MOST_CACHED_UNITS = 10_000;
  private static final Map<ResourceName, BigDecimal> USUAL_UNITS = new ConcurrentHashMap<>();

  public GpuNames {
    extra = Set.copyOf(extra);
  }

  /** Reads a plugin's argument {@code extraResources}, which replaces the usual accelerators, and reports the entries that are invalid. */
  public static GpuNames read(ArgsReader reader) {
    List<String> named = reader.strings("extraResources");
    for (int i = 0; i < named.size(); i++) {
      if (!isResourceOrDriver(named.get(i))) {
        reader.problems().add("extraResources[" + i + "]", invalid(named.get(i)));
      }
    }
    return reader.has("extraResources") ? new GpuNames(Set.copyOf(named)) : USUAL;
  }

  /** Returns the names with these extra ones, and logs a warning for each that no resource or driver can have. */
  public static GpuNames checked(Collection<String> extra) {
    extra.stream().filter(name -> !isResourceOrDriver(name))
        .forEach(name -> LikelyMistakes.inInput().warn("the extra resource " + invalid(name) + ", so it counts nothing"));
    return new GpuNames(Set.copyOf(extra));
  }

  private static String invalid(String name) {
    return "\"" + name + "\" is not an extended resource, such as google.com/tpu, or a DRA driver, such as tpu.google.com";
  }

  private static boolean isResourceOrDriver(String name) {
    return LabelSyntax.isLabelKey(name) && (name.contains("/") ? ResourceName.of(name).isExtended() : name.contains("."));
  }

  /** Returns whether the devices of a DRA driver are GPUs, or parts of GPUs. */
  public boolean isDriver(@Nullable String driver) {
    return driver != null && (driver.contains("gpu") || extra.contains(driver));
  }

  /** Returns whether a device class is taken for one of GPUs while the devices that it selects are unknown. */
  public boolean suggestsGpus(String deviceClass) {
    return isDriver(deviceClass) || deviceClass.equals(MIG_CLASS);
  }

  public boolean isResource(ResourceName name) {
    return perUnit(name).signum() > 0;
  }

  /** Returns the GPUs that one unit of a resource counts as. As in KAI, {@code nvidia.com/mig-3g.20gb} is 3. */
  public BigDecimal perUnit(ResourceName name) {
    if (!name.isDraExtended()) {
      return BigDecimal.ZERO;
    }
    BigDecimal usual = USUAL_UNITS.get(name);
    if (usual == null) {
      if (USUAL_UNITS.size() >= MOST_CACHED_UNITS) { // any tenant can invent names
        USUAL_UNITS.clear();
      }
      usual = USUAL_UNITS.computeIfAbsent(name, GpuNames::usualUnit);
    }
    return usual.signum() == 0 && extra.contains(name.name()) ? BigDecimal.ONE : usual;
  }

  private static BigDecimal usualUnit(ResourceName resource) {
    String name = resource.name();
    if (!resource.isExtended()) {
      String deviceClass = name.substring(DeviceClassResolver.RESOURCE_DEVICE_CLASS_PREFIX.length());
      return ONLY_GPUS.suggestsGpus(deviceClass) ? BigDecimal.ONE : BigDecimal.ZERO;
    }
    Matcher mig = MIG.matcher(name);
    if (mig.matches()) {
      return new BigDecimal(mig.group(1));
    }
    if (name.endsWith(THOUSANDTHS)) {
      return BigDecimal.valueOf(1, 3);
    }
    boolean isModel = MODEL.matcher(name).matches() && !NO_DEVICE.matcher(name).matches();
    return isModel || ONE_GPU.matcher(name).matches() ? BigDecimal.ONE : BigDecimal.ZERO;
  }

  /** Returns the GPUs among these resources. */
  public BigDecimal count(Resources resources) {
    BigDecimal gpus = BigDecimal.ZERO;
    for (ResourceName name : resources.names()) {
      BigDecimal unit = perUnit(name);
      if (unit.signum() > 0) {
        gpus = gpus.add(new BigDecimal(resources.getExact(name)).multiply(unit));
      }
    }
    return gpus;
  }

  /** Returns whether an extended resource or a driver has the name of an accelerator, but does not count. */
  public boolean isUncountedAccelerator(String name) {
    boolean counts = name.contains("/") ? isResource(ResourceName.of(name)) : isDriver(name);
    return !counts && namesAccelerator(name);
  }

  /** Returns whether a device class, or the extended resource that it provides, has the name of an accelerator. */
  public static boolean isClassOfAccelerators(String deviceClass, String resource) {
    return namesAccelerator(DeviceClassResolver.RESOURCE_DEVICE_CLASS_PREFIX + deviceClass) || namesAccelerator(resource);
  }

  private static boolean namesAccelerator(String name) {
    return ACCELERATOR.matcher(name).matches() && !NO_DEVICE.matcher(name).matches();
  }

  /** Returns whether an extended resource is a MIG profile, which counts as one GPU for each of its slices. */
  public static boolean isMigProfile(String name) {
    return MIG.matcher(name).matches();
  }

  /** Returns whether a resource counts as GPUs, and has the vendor of a DRA driver. */
  public boolean areOfOneVendor(ResourceName resource, String driver) {
    return resource.isExtended() && isResource(resource) && vendorOf(resource.name()).equals(vendorOf(driver));
  }

  /** Returns the last two parts of the domain of a resource or driver: {@code intel.com} for {@code gpu.intel.com/xe}. */
  static String vendorOf(String name) {
    String domain = name.contains("/") ? name.substring(0, name.indexOf('/')) : RESOURCE_DOMAINS.getOrDefault(name, name);
    return domain.substring(domain.lastIndexOf('.', domain.lastIndexOf('.') - 1) + 1);
  }

  /** Returns whether these are the labels of a pod by which KAI keeps a shared GPU. Sites that began before KAI 0.6 may have the older one. */
  public static boolean isKaiReservation(@Nullable Map<String, String> labels) {
    String app = labels == null ? null : labels.get("app");
    return "kai-resource-reservation".equals(app) || "runai-reservation".equals(app);
  }
}
