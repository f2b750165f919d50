package main

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// The unit of the times in /proc, on every Linux.
const tickMillis = 10

var requestSeries = regexp.MustCompile(
	`(?m)^apiserver_request_total\{.*,resource="([^"]+)".*,subresource="([^"]*)",verb="(\w+)".*\} (\S+)$`)

var residentLines = regexp.MustCompile(`(?s)VmHWM:\s*(\d+) kB.*VmRSS:\s*(\d+) kB`)

// residentMiB is the resident memory of a process: the most since its start, and the present.
type residentMiB struct{ peak, now float64 }

// cpuMillis is processor time, in user and kernel mode, of all threads.
type cpuMillis struct{ scheduler, apiServer, etcd float64 }

func (t cpuMillis) total() float64 { return t.scheduler + t.apiServer + t.etcd }

func (t cpuMillis) controlPlane() float64 { return t.apiServer + t.etcd }

func (t cpuMillis) perPodSince(before cpuMillis, pods float64) cpuMillis {
	return cpuMillis{(t.scheduler - before.scheduler) / pods, (t.apiServer - before.apiServer) / pods, (t.etcd - before.etcd) / pods}
}

func (c *cluster) cpu() cpuMillis {
	return cpuMillis{c.cpuOf("scheduler"), c.cpuOf("apiserver"), c.cpuOf("etcd")}
}

func (c *cluster) resident() residentMiB {
	kib := residentLines.FindStringSubmatch(c.procFile("scheduler", "status"))
	return residentMiB{number(kib[1]) / 1024, number(kib[2]) / 1024}
}

func (c *cluster) procFile(process, name string) string {
	pid := strings.TrimSpace(read(filepath.Join(c.dir, process+".pid")))
	return read(filepath.Join("/proc", pid, name))
}

// cpuOf includes the children that have ended, such as those of a launcher.
func (c *cluster) cpuOf(process string) float64 {
	stat := c.procFile(process, "stat")
	afterName := strings.Fields(stat[strings.LastIndexByte(stat, ')')+1:])
	return (number(afterName[11]) + number(afterName[12]) + number(afterName[13]) + number(afterName[14])) * tickMillis
}

// awaitIdle waits until nothing is written and the three processes use at most a tenth of a processor, and returns their times.
func (c *cluster) awaitIdle() cpuMillis {
	const windowMillis = 300
	for start := time.Now(); time.Since(start) < patience; {
		revision, before := c.revision(), c.cpu()
		time.Sleep(windowMillis * time.Millisecond)
		if now := c.cpu(); now.total()-before.total() <= windowMillis/10 && c.revision() == revision {
			return now
		}
	}
	must(fmt.Errorf("the cluster of %s does not become idle; see the logs in %s", c.name, c.dir))
	return cpuMillis{}
}

// revision returns etcd's count of writes, which is the version of any consistent list.
func (c *cluster) revision() string {
	list, err := c.client.CoreV1().PodTemplates(metav1.NamespaceDefault).List(ctx, metav1.ListOptions{})
	must(err)
	return list.ResourceVersion
}

// requests returns the API server's counts of finished requests, by verb and resource.
func (c *cluster) requests() map[string]float64 {
	metrics, err := c.client.RESTClient().Get().AbsPath("/metrics").SetHeader("Accept", "text/plain").DoRaw(ctx)
	must(err)
	counts := map[string]float64{}
	for _, series := range requestSeries.FindAllStringSubmatch(string(metrics), -1) {
		counts[series[3]+" "+strings.TrimSuffix(series[1]+"/"+series[2], "/")] += number(series[4])
	}
	return counts
}

func read(file string) string {
	content, err := os.ReadFile(file)
	must(err)
	return string(content)
}

func number(text string) float64 {
	value, err := strconv.ParseFloat(text, 64)
	must(err)
	return value
}
