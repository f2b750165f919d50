// Command e2e runs upstream's end-to-end specs for scheduling and for nodes, unchanged. It takes the flags of upstream's e2e.test.
package main

import (
	"context"
	"flag"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/onsi/ginkgo/v2"
	"github.com/onsi/ginkgo/v2/types"
	"github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/kubernetes/test/e2e/framework"
	_ "k8s.io/kubernetes/test/e2e/node"
	_ "k8s.io/kubernetes/test/e2e/scheduling"
)

var results = flag.String("results", os.DevNull, "a file that gets a line for each spec: passed, listed or FAILED, the time and the name")

// The one failure that conformance/README.md lists: the scheduler's condition arrives after the kubelet has granted the resize.
const listedRace = "SchedulerEvaluationCompleted condition should be absent once resize is actuated"

func writeResults(report ginkgo.Report) {
	var lines strings.Builder
	for _, spec := range report.SpecReports.WithLeafNodeType(types.NodeTypeIt) {
		if spec.NumAttempts > 0 { // it was selected
			lines.WriteString(describe(spec))
		}
	}
	framework.ExpectNoError(os.WriteFile(*results, []byte(lines.String()), 0o644))
}

// A spec that skips itself counts as failed, because the cluster then lacks something that the spec needs.
func describe(spec types.SpecReport) string {
	line := fmt.Sprintf("%6s  %s\n", spec.RunTime.Round(time.Second), spec.FullText())
	if spec.State == types.SpecStatePassed {
		return "passed " + line
	}
	reason, _, _ := strings.Cut(spec.Failure.Message, "\n")
	verdict := "FAILED"
	if reason == listedRace {
		verdict = "listed"
	}
	return fmt.Sprintf("%s %s       %s at %s: %s\n", verdict, line, spec.State, spec.Failure.Location, reason)
}

// A failed spec leaves its pods to the deletion of its namespace. The next spec would count on their room, and fail too.
func awaitEmptyNodes(ctx context.Context) {
	client, err := framework.LoadClientset()
	framework.ExpectNoError(err)
	gomega.Eventually(ctx, framework.ListObjects(client.CoreV1().Pods("").List, metav1.ListOptions{})).
		Should(gomega.HaveField("Items", gomega.BeEmpty()), "pods of an earlier spec")
}

// exitStatus takes the place of the testing.T that Ginkgo expects.
type exitStatus int

func (status *exitStatus) Fail() { *status = 1 }

func main() {
	framework.RegisterCommonFlags(flag.CommandLine)
	framework.RegisterClusterFlags(flag.CommandLine)
	flag.Parse()
	framework.AfterReadingAllFlags(&framework.TestContext)
	framework.TestContext.IPFamily = "ipv4"

	ginkgo.BeforeEach(awaitEmptyNodes)
	ginkgo.ReportAfterSuite("results", writeResults)
	gomega.RegisterFailHandler(framework.Fail)
	suite, reporter := framework.CreateGinkgoConfig()
	var status exitStatus
	ginkgo.RunSpecs(&status, "Scheduling and resizes", suite, reporter)
	os.Exit(int(status))
}
