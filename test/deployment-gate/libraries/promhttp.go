// Does what ?do= says. The library has no metrics of requests until they are named, so these have the usual names.
package main

import (
	"net/http"
	"os"
	"strconv"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
	"github.com/prometheus/client_golang/prometheus/promhttp"
)

func serve(w http.ResponseWriter, r *http.Request) {
	switch do := r.URL.Query().Get("do"); do {
	case "crash":
		panic(http.ErrAbortHandler)
	case "slow":
		time.Sleep(2 * time.Second)
	case "hang":
		time.Sleep(time.Hour)
	default:
		status, _ := strconv.Atoi(do)
		w.WriteHeader(status)
	}
}

func main() {
	count := promauto.NewCounterVec(prometheus.CounterOpts{Name: "http_requests_total"}, []string{"code", "method"})
	took := promauto.NewHistogramVec(prometheus.HistogramOpts{Name: "http_request_duration_seconds"}, []string{"method"})
	http.Handle("/", promhttp.InstrumentHandlerCounter(count, promhttp.InstrumentHandlerDuration(took, http.HandlerFunc(serve))))
	http.Handle("/metrics", promhttp.Handler())
	panic(http.ListenAndServe("127.0.0.1:"+os.Getenv("PORT"), nil))
}
